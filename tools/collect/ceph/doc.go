// Package ceph reads the health of a cluster's own Ceph.
package ceph
