// Package backupdata reads a cluster's backup archives, and Proxmox Backup Servers.
package backupdata
