package toolkit

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"pvelens/tools/collect/inventory"
	"pvelens/tools/history"
	"pvelens/tools/judge"
	"pvelens/tools/model"
	"pvelens/tools/model/places"
	"pvelens/tools/parse/logscope"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// JudgeOf returns a judge with the profile's thresholds and ignore rules, and what a person has accepted.
func JudgeOf(s *session.Session) judge.Judge {
	j := judge.Judge{Limits: map[string]judge.Limit{}, Ignore: s.Profile.Ignore, Accepted: acceptedOf(s), New: newOf(s)}
	j.Home = func(cluster string, vmid int) (string, string) { return inventory.FindHome(s, cluster, vmid) }
	j.GuestLabel = guestLabelOf(s)
	j.Login, j.VMLogin = loginOf(s), vmLoginOf(s)
	j.IgnoresForGuest = func(code, subject string) bool {
		return inventory.IgnoresForGuest(s, code, subject) || ignoresAsHost(s, code, subject)
	}
	j.Now = s.Judged
	j.AnyNode = func(cluster string) string { return inventory.AnsweringNode(s, cluster) }
	j.Flags = s.ProfileFlags()
	j.ToolCall = ToolCallOf(s)
	if !s.Profile.Logs.Any() {
		j.LogAdvice = LogAccessAdvice(logscope.HowToAllow)
	}
	for code, l := range s.Profile.Thresholds {
		j.Limits[code] = judge.Limit{Warning: l.Warning, Critical: l.Critical}
	}
	return j
}

// ignoresAsHost reports whether the profile ignores a finding under its guest's name in docker_hosts.
func ignoresAsHost(s *session.Session, code, subject string) bool {
	return slices.ContainsFunc(s.Profile.Ignore, func(entry string) bool {
		name, isOfCode := strings.CutPrefix(entry, code+":")
		return isOfCode && slices.ContainsFunc(inventory.Last(s).FormerNames().AsHost(subject), func(former string) bool { return judge.IgnoreCovers(name, former) })
	})
}

// newOf tells what earlier looks know of a guest's age.
func newOf(s *session.Session) func(string, int) *time.Time {
	type key struct{}
	return func(cluster string, vmid int) *time.Time {
		last, _ := session.Once(s, key{}, func() (*history.Look, error) { return history.Folder(s.History).Last(), nil })
		inv := inventory.Last(s)
		if last == nil || inv == nil {
			return nil
		}
		if cluster == "" {
			cluster = inv.Clusters[0].Name
		}
		return last.New(model.Subject(cluster, "guest", strconv.Itoa(vmid)))
	}
}

// acceptedOf tells what a person has accepted of a finding, or is nil when there is nothing.
func acceptedOf(s *session.Session) func(*judge.Finding) string {
	type key struct{}
	known, _ := session.Once(s, key{}, func() ([]history.Acceptance, error) { return history.Folder(s.History).Accepted(), nil })
	if len(known) == 0 {
		return nil
	}
	return func(f *judge.Finding) string {
		inv := inventory.Last(s)
		if inv == nil {
			return "" // nobody knows whose it is
		}
		place := f.Subject
		if len(inv.Clusters) == 1 {
			place = history.Place(inv.Clusters[0].Name, place)
		}
		for _, a := range known {
			isOfHost := places.OnHost(a.Place) // whose name says nothing about a reused VMID
			a.Place = inv.FormerNames().Current(a.Place)
			if a.Of(f, place) && a.Holds(f, show.Either(isOfHost, a.Name, judge.Who(f.Subject, NamesIn(inv))), s.Judged) {
				return a.String()
			}
		}
		return ""
	}
}

// NamesIn are the names of guests by subject.
func NamesIn(inv *inventory.Inventory) map[string]string {
	out := map[string]string{}
	for _, g := range InventoryGuests(inv) {
		out[g.Subject()] = g.Name
	}
	return out
}

// guestLabelOf labels guests from the session's latest inventory.
func guestLabelOf(s *session.Session) func(subject string) string {
	type key struct{ inv *inventory.Inventory }
	return func(subject string) string {
		inv := inventory.Last(s)
		labels, _ := session.Once(s, key{inv}, func() (map[string]string, error) {
			return judge.GuestLabels(InventoryGuests(inv)), nil
		})
		return labels[subject]
	}
}

// InventoryGuests lists the guests of all clusters. inv is nil for a profile with only Docker hosts.
func InventoryGuests(inv *inventory.Inventory) []model.Guest {
	if inv == nil {
		return nil
	}
	var guests []model.Guest
	for _, c := range inv.Clusters {
		guests = append(guests, model.Guests(c.View(inv), false)...)
	}
	return guests
}

// LogAccessAdvice follows the advice for a failure whose reason is not known. how is the hint of the refusal.
func LogAccessAdvice(how string) string {
	if how == "" {
		return ""
	}
	return "Log access would show the error: " + how + "."
}
