// Package lxc reads running LXC guests, from their node wherever that is possible.
package lxc
