// Package backupjobs reads a cluster's backup jobs and their last runs, and tells which storages can be asked.
package backupjobs
