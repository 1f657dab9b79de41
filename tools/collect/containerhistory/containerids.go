package containerhistory

import (
	"slices"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/model/stackstate"
	"pvelens/tools/session"
)

// A List is what root's Docker last listed on a machine. It is never a source of facts about the present.
type List struct {
	// IDs are in the order of the list, and a guess at what the next one will have; see dockerbundles.go.
	IDs []string `json:"ids"`
	// FailedAt is when the bundle last failed for a reason that may last.
	FailedAt time.Time `json:"failed_at,omitzero"`
	// Seen has the containers of that list, followed by those of earlier ones.
	Seen []SeenContainer `json:"seen,omitempty"`
	// Stacks has those of the last inspection, followed by those that were taken down.
	Stacks []stackstate.Seen `json:"stacks,omitempty"`
	// Databases has the loose ones that the last finished search found, by the ID of their container.
	Databases map[string][]model.LooseDatabase `json:"databases,omitempty"`
	// Search is where Compose files were last looked for.
	Search *SearchPlan `json:"search,omitempty"`
	// InFiles has the addresses that those files named, for the time when the machine is stopped.
	InFiles []stackstate.NamedAddress `json:"in_files,omitempty"`
}

// A SearchPlan says where and how to search a machine for Compose files.
type SearchPlan struct {
	// Directories are those to which the search is steered, and Mounts those at which it starts besides the root.
	Directories []string `json:"directories,omitempty"`
	Mounts      []string `json:"mounts,omitempty"`
	// Trees may hold further stacks.
	Trees []string `json:"trees,omitempty"`
	// IsSlow is set for a Docker host that has needed the longer time limit.
	IsSlow bool `json:"slow,omitempty"`
	// LackedGNUAt is when the machine was last found to need the search's variant for BusyBox.
	LackedGNUAt time.Time `json:"lacked_gnu_at,omitzero"`
}

// Equal reports whether two plans would be stored alike.
func (p SearchPlan) Equal(other SearchPlan) bool {
	isAlike := slices.Equal(p.Directories, other.Directories) && slices.Equal(p.Mounts, other.Mounts) && slices.Equal(p.Trees, other.Trees)
	return isAlike && p.IsSlow == other.IsSlow && p.LackedGNUAt.Equal(other.LackedGNUAt)
}

const bundlePause = 24 * time.Hour

// Expected is nil if one command cannot inspect the containers, or if the file has been damaged.
func (l List) Expected() []string {
	if time.Since(l.FailedAt).Abs() < bundlePause {
		return nil
	}
	const anyVMID = "100"
	inspect := allowlist.ByID("lxc-docker-inspect")
	if _, err := allowlist.Check(inspect.Role, inspect.Words(append([]string{anyVMID}, l.IDs...)...)...); err != nil {
		return nil
	}
	return l.IDs
}

// PauseBundle keeps a VM's containers from being inspected together with their list for a while.
func PauseBundle(s *session.Session, p *inventory.Place) {
	FileOfGuest(s, p).Change(func(list *List) bool {
		list.FailedAt = time.Now()
		return true
	})
}

// A SeenContainer is one that root's Docker has listed in some call.
type SeenContainer struct {
	Name     string    `json:"name"`
	Stack    string    `json:"stack,omitempty"`
	LastSeen time.Time `json:"last_seen"`
	// Gone is set if a later list lacked it.
	Gone bool `json:"gone,omitempty"`
}
