// Package guestlook reads what a node tells about one guest: its status, tasks, snapshots and filesystems.
package guestlook
