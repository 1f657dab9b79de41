// Package storages reads storages and their contents, disks, ZFS pools and LVM, without waking a disk.
package storages
