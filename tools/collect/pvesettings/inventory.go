package pvesettings

import "pvelens/tools/collect"

type firstInventory struct {
	*collect.Inventory
	need collect.Need
}

// Inventory lets the topics of one call share the first inventory, if it has what they need.
func Inventory(s *collect.Session, need collect.Need) (*collect.Inventory, error) {
	first, err := collect.Once(s, firstInventory{}, func() (firstInventory, error) {
		inv, err := collect.ReadInventory(s, need)
		return firstInventory{inv, need}, err
	})
	if err != nil || need&^first.need == 0 {
		return first.Inventory, err
	}
	return collect.ReadInventory(s, need)
}
