package locate

import (
	"pvelens/tools/collect/baseline"
	"pvelens/tools/model/normal"
)

// Edits returns how the settings and routes of a machine have differed between recent scans and now.
func (d *Directory) Edits(m *Machine) []normal.Edit {
	record, _ := baseline.Load(d.s).For(m.Host)
	return record.EditsUntil(m.Host, d.s.Judged)
}

// ContainerChanges returns how a container of a machine differs from when it last worked.
func (d *Directory) ContainerChanges(m *Machine, name string) []normal.ContainerChange {
	record, _ := baseline.Load(d.s).For(m.Host)
	return record.ContainerChanges(m.Host, name, d.s.Judged)
}
