package column

import (
	"slices"
	"strings"
	"testing"
)

func TestUnknownMatchesAChoiceBesideOthers(t *testing.T) {
	columns := List[disk]{
		{Name: "name"},
		{Name: "model", Choices: []string{"ssd", "old", "unknown"}, Words: func(d disk) []string { return strings.Fields(d.Model) }},
	}
	view, err := NewView(Describe(columns, "disk"), Selection{Filters: []string{"model=unknown"}})
	if err != nil {
		t.Fatal(err)
	}
	disks := []disk{{Name: "sda", Model: "unknown"}, {Name: "sdb", Model: "unknown old"}, {Name: "sdc", Model: "ssd"}}
	if got := Select(columns, view, disks); !slices.Equal(got, disks[:2]) {
		t.Errorf("got %v", got)
	}
}
