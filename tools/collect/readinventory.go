package collect

// Inventory reads the profile's clusters, and finds out which of their guests are its Docker hosts.
func (s *Session) Inventory(n Need) (*Inventory, error) {
	inv, err := s.clusters(n)
	if err != nil {
		return nil, err
	}
	s.identifyHosts(inv, n)
	s.mergeHosts(inv)
	return inv, nil
}
