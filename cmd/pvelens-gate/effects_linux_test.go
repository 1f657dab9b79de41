package main

import (
	"regexp"
	"strings"
	"testing"

	"pvelens/allowlist"
)

func TestListNamesTheCommandsThatMountContainers(t *testing.T) {
	h := pve1
	h.allow = allowlist.Guests
	var list strings.Builder
	printList(&list, h)
	if !regexp.MustCompile(`\nlayers: .*\n +lxc-docker-disk qemu-docker-disk\n`).MatchString(list.String()) {
		t.Error("the list does not say that a stolen key can make dockerd mount containers")
	}
}
