package show

import (
	"regexp"
	"strconv"
)

// Guest labels a guest as Proxmox does: "CT 104 (immich)" for type lxc and "VM 102 (win)" for
// qemu. The type and the name may be unknown.
func Guest(guestType string, vmid int, name string) string {
	label := "guest "
	switch guestType {
	case "lxc":
		label = "CT "
	case "qemu":
		label = "VM "
	}
	label += strconv.Itoa(vmid)
	if name == "" {
		return label
	}
	return label + " (" + ID(name) + ")"
}

// labelSoFar matches a guest's label with or without its name, and the punctuation around it.
var labelSoFar = regexp.MustCompile(`^\(?(CT|VM) \d+( \(\S+\))?\S*$`)

// wordsAndGuests is unbrokenWords that also keeps a guest's label together, if it fits into a line.
func wordsAndGuests(text string, width int) (words []string) {
	for _, word := range unbrokenWords(text, width) {
		if last := len(words) - 1; last >= 0 {
			if joined := words[last] + " " + word; labelSoFar.MatchString(joined) && Columns(joined) <= width {
				words[last] = joined
				continue
			}
		}
		words = append(words, word)
	}
	return words
}
