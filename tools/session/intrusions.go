package session

// Intrusions is the sum of [transport.Pool.Intrusions] over the profiles that have been opened.
func (env *Env) Intrusions() (count uint64) {
	env.Mu.Lock()
	defer env.Mu.Unlock()
	for name, f := range env.Fleets {
		if name == f.Profile.Name { // a fleet is kept under each of its names
			count += f.Connections.pool.Intrusions()
		}
	}
	return count
}
