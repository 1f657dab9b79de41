// Package clusterhealth reads a cluster's quorum, replication, versions and clocks.
package clusterhealth
