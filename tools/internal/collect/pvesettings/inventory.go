package pvesettings

import "pvelens/tools/ask"

type firstInventory struct {
	*ask.Inventory
	need ask.Need
}

// Inventory lets the topics of one call share the first inventory, if it has what they need.
func Inventory(s *ask.Session, need ask.Need) (*ask.Inventory, error) {
	first, err := ask.Once(s, firstInventory{}, func() (firstInventory, error) {
		inv, err := s.Inventory(need)
		return firstInventory{inv, need}, err
	})
	if err != nil || need&^first.need == 0 {
		return first.Inventory, err
	}
	return s.Inventory(need)
}
