package containers

import (
	"pvelens/tools/collect/composefiles"
	"pvelens/tools/collect/docker"
	"pvelens/tools/collect/inventory"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

type listStacksIn struct {
	toolkit.Common
	toolkit.Listed
	Stack string         `json:"stack,omitempty" help:"only this stack" pos:"true"`
	Guest inventory.Text `json:"guest,omitempty" help:"only in this guest"`
	Host  string         `json:"host,omitempty" help:"only on this Docker host"`
}

// ListStacksTool is the tool list_stacks.
var ListStacksTool = toolkit.Define("list_stacks", "List Compose stacks",
	"Lists Docker Compose stacks with guest, state, ports and directory, and where each differs from its files. "+
		"The state removed is that of a stack that was taken down. For one stack's containers and backups, use inspect_compose_stack.",
	toolkit.Policy[listStacksIn, *stackList]{MaxBytes: toolkit.MaxList, EarlyReads: []*docker.EarlyRead{composefiles.EarlySearch}},
	func(s *session.Session, in listStacksIn) (*stackList, error) {
		out, err := listStacks(s, stacksIn{Stack: in.Stack, Guest: in.Guest, Host: in.Host, PagedForPeople: toolkit.PagedForPeople(in.Paged)})
		if err == nil && in.Stack != "" && out.Total == 0 && s.IsComplete() {
			return nil, session.Errorf(show.NotFound, "no stack %s", show.ID(in.Stack)).WithHint("list the stacks without a name")
		}
		if err == nil && toolkit.InBrief(s) {
			for i, row := range out.Items {
				if out.Items[i].Node = ""; row.Runtime == "docker" {
					out.Items[i].Runtime = ""
				}
			}
		}
		return out, err
	})
