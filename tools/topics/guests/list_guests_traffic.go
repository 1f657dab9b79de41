package guests

import (
	"cmp"
	"slices"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/model"
	"pvelens/tools/show"
)

const byTraffic = "traffic"

// addTraffic gives the running guests their network counters.
func addTraffic(rows []model.Guest, places map[string]*inventory.Place) {
	for i, g := range rows {
		if g.Status == model.Running {
			sample := places[g.Subject()].In.State.RRD.Guests[g.VMID]
			rows[i].NetInBytes, rows[i].NetOutBytes = sample.NetIn, sample.NetOut
		}
	}
}

// trafficOf returns the bytes that a guest has received and sent, or -1 if they were not measured.
func trafficOf(g model.Guest) float64 {
	if g.NetInBytes == nil || g.NetOutBytes == nil {
		return -1
	}
	return float64(*g.NetInBytes) + float64(*g.NetOutBytes)
}

// rankByTraffic orders the rows by their network counters, and names the first.
func rankByTraffic(rows []model.Guest, compared comparison) (sentence string) {
	show.Sort(rows, func(a, b model.Guest) int { return cmp.Compare(trafficOf(b), trafficOf(a)) })
	if len(rows) == 0 || trafficOf(rows[0]) <= 0 {
		return ""
	}
	isUnmeasured := func(g model.Guest) bool { return g.Status != model.Stopped && trafficOf(g) < 0 }
	compared.isPartial = compared.isPartial || slices.ContainsFunc(rows, isUnmeasured)
	first := GuestInUse{Name: rows[0].Name, VMID: rows[0].VMID, Type: rows[0].Type, Node: rows[0].Node}
	return compared.sentence(first, "has moved the most network traffic") + " Each guest counts from its last start."
}
