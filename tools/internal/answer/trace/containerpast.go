package trace

import (
	"slices"
	"time"

	"pvelens/tools/estate"
	"pvelens/tools/internal/collect/locate"
	"pvelens/tools/internal/model/normal"
	"pvelens/tools/internal/model/services"
	"pvelens/tools/show"
)

// A past is how a container differs from when it last worked.
type past []normal.ContainerChange

func (w *World) pastOf(m *locate.Machine, s *services.Service) past {
	if s == nil {
		return nil
	}
	return w.Directory.ContainerChanges(m, s.Unit)
}

// closing returns the change that took a port from the container's clients, or nil.
func (p past) closing(kind normal.ChangeKind, port uint16) *normal.ContainerChange {
	return estate.Find(p, func(c normal.ContainerChange) bool { return c.Kind == kind && slices.Contains(c.Closed, port) })
}

// leaving returns the container's departure from one of some networks, or nil.
func (p past) leaving(networks []string) *normal.ContainerChange {
	return estate.Find(p, func(c normal.ContainerChange) bool {
		return c.Kind == normal.NetworkLeft && slices.Contains(networks, c.From)
	})
}

// origin returns the update or recreation that brought a change, or nil. For a nil change, it returns
// an update with which the container has not yet worked.
func (p past) origin(change *normal.ContainerChange) *normal.ContainerChange {
	return estate.Find(p, func(c normal.ContainerChange) bool {
		if change == nil {
			return c.Kind == normal.ImageChanged && c.WorksSince.IsZero()
		}
		return (c.Kind == normal.ImageChanged || c.Kind == normal.Recreated) && c.At.Equal(change.At)
	})
}

func (p past) hasNewImage(change *normal.ContainerChange) bool {
	event := p.origin(change)
	return event != nil && event.Kind == normal.ImageChanged
}

// introduce puts the origin of a change, which may be nil, before a predicate about its result.
func (p past) introduce(change *normal.ContainerChange, predicate string) string {
	predicate = show.If(change != nil, "now ") + predicate
	if event := p.origin(change); event != nil {
		return event.Clause(func(t time.Time) string { return show.At(t.Unix()) }) + " and " + predicate
	}
	return predicate
}
