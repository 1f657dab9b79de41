package pvesettings

import (
	"pvelens/tools/collect"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/session"
)

type firstInventory struct {
	*inventory.Inventory
	need inventory.Need
}

// Inventory lets the topics of one call share the first inventory, if it has what they need.
func Inventory(s *session.Session, need inventory.Need) (*inventory.Inventory, error) {
	first, err := session.Once(s, firstInventory{}, func() (firstInventory, error) {
		inv, err := collect.ReadInventory(s, need)
		return firstInventory{inv, need}, err
	})
	if err != nil || need&^first.need == 0 {
		return first.Inventory, err
	}
	return collect.ReadInventory(s, need)
}
