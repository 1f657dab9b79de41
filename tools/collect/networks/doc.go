// Package networks has a profile's permitted networks, and reads guests' interfaces and the files of DHCP servers.
package networks
