package imageupdates

import (
	"strings"
	"testing"
	"time"

	"pvelens/tools/model"
	"pvelens/tools/model/dataloss"
	"pvelens/tools/model/imagetags"
	"pvelens/tools/parse"
	"pvelens/tools/parse/appfiles"
)

var created = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)

func (s *shop) search(containers []model.Container) dataloss.Searches {
	searches := dataloss.Searches{}
	for _, c := range containers {
		search := model.DatabaseSearch{Finished: !s.isUnsearched}
		if c.Name == s.endangered {
			search.InLayer = []appfiles.File{{Path: "/data/notes.db", Bytes: 4096, ModifiedAt: created}}
		}
		searches[c.ID] = search
	}
	return searches
}

// reportWithDatabase is that of a shop whose service web has a pulled image.
func (s *shop) reportWithDatabase(endangered string) Stack {
	for i := range s.containers {
		s.containers[i].Told = &parse.ContainerDetail{}
		s.containers[i].Told.Created = &created
	}
	s.images["web"].Tags = nil
	s.endangered = endangered
	return s.report(imagetags.Verdict{}).OutdatedStacks[0]
}

func TestNoUpdateIsPrintedThatWouldLoseADatabase(t *testing.T) {
	other := func(edit func(*model.Container)) change {
		return func(s *shop, _ *model.Container, _ *Image) {
			c, _ := s.add("other", "other:1")
			edit(c)
		}
	}
	for name, c := range map[string]struct {
		edit                 change
		endangered, commands string
	}{
		"no database":     {nil, "", "up -d web"},
		"in the layer":    {nil, "web", ""},
		"in a dependency": {other(func(*model.Container) {}), "other", "up -d --no-deps web"},
		"in a replica":    {other(func(c *model.Container) { c.Service = "web" }), "other", ""},
		"in another stack that uses its network": {
			other(func(c *model.Container) { c.Project, c.NetworkMode = "media", "container:web" }), "other", "",
		},
		"in a stack that its manager redeploys": {
			func(s *shop, web *model.Container, _ *Image) {
				web.Manager = "Portainer"
				s.add("other", "other:1")
			}, "other", "",
		},
	} {
		got := shopWith("app:1", c.edit).reportWithDatabase(c.endangered)
		if commandsOf(got) != c.commands || strings.Contains(got.Advice, "not searched") {
			t.Errorf("%s: got %q and %q", name, got.Commands, got.Advice)
		}
		isHeld := c.commands == ""
		hasRescue := len(got.Rescue) == 1 && strings.Contains(got.Rescue[0], "docker export "+c.endangered)
		if hasRescue != isHeld || strings.Contains(got.RescueAdvice, "/data/notes.db") != isHeld || strings.Contains(got.Advice, "redeploy") {
			t.Errorf("%s: the rescue is %q: %s %s", name, got.Rescue, got.RescueAdvice, got.Advice)
		}
	}
}

func TestAnUpdateWithoutASearchHasOneCaution(t *testing.T) {
	s := shopWith("app:1", nil)
	s.isUnsearched = true
	got := s.report(imagetags.Verdict{Moved: true}).OutdatedStacks[0]
	isFirst := strings.HasPrefix(got.Advice, "Check first for data")
	if got.Commands == nil || strings.Count(got.Advice, "not searched for databases") != 1 || !isFirst {
		t.Errorf("got %q and %q", got.Commands, got.Advice)
	}
}
