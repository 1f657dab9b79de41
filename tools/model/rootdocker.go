package model

// IsOfRootDocker reports whether root's Docker runs a container. No other's paths may steer a search.
func (c Container) IsOfRootDocker() bool { return c.Runtime == "" && c.User == "" }
