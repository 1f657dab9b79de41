package judge

import (
	"maps"
	"slices"

	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// VMPools judges the pools and arrays inside a VM by the rules for those of a node. A suspended
// pool counts as degraded: ZFS_POOL_SUSPENDED would explain every outage of the VM, and nothing
// shows which of its services use the pool.
func (j Judge) VMPools(subject string, states parse.PoolStates) (findings []*Finding) {
	examine := func(name string, rules func(*StorageComponent)) {
		c := StorageComponent{Name: show.Clean(name), about: about{judge: j, subject: subject}}
		rules(&c)
		for _, f := range c.found {
			findings = append(findings, f.keyed(name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(states.ZFS)) {
		examine(name, func(c *StorageComponent) { c.poolState(parse.ZPool{State: show.Clean(states.ZFS[name])}, false) })
	}
	for _, array := range states.Arrays {
		examine(array.Name, func(c *StorageComponent) { c.array(array) })
	}
	return findings
}

func (c *StorageComponent) isInVM() bool { return c.Node == "" }

// called names the component in a summary. On a node, the subject already has its name.
func (c *StorageComponent) called(kind string) string {
	if c.isInVM() {
		return kind + " " + show.ID(c.Name)
	}
	return kind
}

// run returns a remedy with one command on the machine that has the component.
func (c *StorageComponent) run(advice string, argv ...string) Remedy {
	if c.isInVM() {
		return Remedy{Advice: advice, Commands: []Command{inGuest(argv...)}}
	}
	return runOn(c.Node, advice, argv...)
}
