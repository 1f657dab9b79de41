package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"pvelens/tools/judge"
	"pvelens/tools/model/timeline"
	"pvelens/tools/model/uptime"
	"pvelens/tools/show"
)

//go:embed live.js
var script string

// livePolicy also permits the page's own script, and its requests to this server.
var livePolicy = policy + "; script-src " + hashSource(script) + "; connect-src 'self'"

// A part is a piece of the live page that is updated on its own.
type part struct {
	ID, Version string
	Content     template.HTML
}

// A partCache renders its parts again only when what they show has changed.
type partCache[K comparable] struct {
	mu    sync.Mutex
	key   K
	parts map[string]part
}

func (c *partCache[K]) get(ids []string, key K, data func() (any, error)) (map[string]part, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.parts != nil && c.key == key {
		return c.parts, nil
	}
	value, err := data()
	if err != nil {
		return nil, err
	}
	parts := map[string]part{}
	for _, id := range ids {
		var content strings.Builder
		hash := sha256.New()
		if err := page.ExecuteTemplate(io.MultiWriter(&content, hash), id, value); err != nil {
			return nil, err
		}
		parts[id] = part{id, fmt.Sprintf("%x", hash.Sum(nil)[:8]), template.HTML(content.String())}
	}
	c.key, c.parts = key, parts
	return parts, nil
}

// A scanState is what the page knows of the nodes without waiting.
type scanState struct {
	Report  *judge.Report // nil before the first scan has succeeded
	Failure string
	Running bool
}

type monitorKey struct {
	scan  scanState
	sites *timeline.Site // each observation is read into a new list
	// minute is 0 while the monitor is live. Afterwards, the bars move on without it.
	minute int64
}

// A monitorView is what the live page says about sites.
type monitorView struct {
	Profile, Headline, Tally, Notice string
	CheckedAt                        time.Time
	Interval                         string
	// Stale is set if the states are old.
	Stale bool
	Sites []siteView
	// Outage is the first site that fails, if it has a diagnosis, and Down are the others.
	Outage *siteView
	Down   shortList[casualty]
}

func newMonitorView(profile string, v timeline.View, scan scanState, zone *time.Location) monitorView {
	m := monitorView{Profile: profile, CheckedAt: v.CheckedAt.In(zone), Interval: uptime.Length(time.Duration(v.IntervalS) * time.Second)}
	rows := v.Rows()
	m.Headline = sitesHeadline(rows)
	if !v.Live() {
		m.Headline, m.Stale = "The monitor is not running.", true
		source := "The states below are from then."
		if r := scan.Report; r != nil && scan.Failure == "" && len(r.Sites) > 0 && collectedAt(r).After(v.CheckedAt) {
			rows, m.Stale = r.Sites, false
			source = "The states below are from a scan at " + moment(collectedAt(r), v.Now, zone) + "."
		}
		m.Notice = "Its last check was at " + moment(v.CheckedAt, v.Now, zone) + ". " + source
	}
	m.Tally, m.Sites = uptime.Tally(rows), siteViews(v, rows, siteTonesOf(scan.Report), zone)
	failing := show.Only(m.Sites, func(s siteView) bool { return s.IsOutage() && !m.Stale })
	if len(failing) > 0 && failing[0].Sentence != "" {
		m.Outage, failing = &failing[0], failing[1:]
	}
	m.Down = shorten(show.Each(failing, func(s siteView) casualty { return siteCasualty(s.Row, s.Tone, s.ID) }), mostCasualties)
	return m
}

func collectedAt(r *judge.Report) time.Time {
	at, _ := time.Parse(time.RFC3339, r.CollectedAt)
	return at
}

// A reportView is the rest of the live page.
type reportView struct {
	scanState
	View *view
}

// parts returns the live page without waiting for a scan, and starts one if that is due. An open page gets no
// placeholder for the first scan, so that it keeps what it has from before the server's restart.
func (l *lookout) parts(v timeline.View, isOpen bool) ([]part, error) {
	scan := l.peek(l.maxAge(v))
	key := monitorKey{scan, &v.Sites[0], show.Either(v.Live(), 0, v.Now.Unix()/60)}
	monitor, err := l.monitorPart.get([]string{"monitor", "watched"}, key, func() (any, error) { return newMonitorView(l.profile, v, scan, time.Local), nil })
	if err != nil {
		return nil, err
	}
	if isOpen && scan.Report == nil && scan.Failure == "" {
		return []part{monitor["monitor"], monitor["watched"]}, nil
	}
	report, err := l.reportPart.get([]string{"menu", "report", "inventory"}, scan, func() (any, error) {
		if scan.Report == nil {
			return reportView{scanState: scan}, nil
		}
		view, err := newView(scan.Report, time.Local, true)
		return reportView{scan, view}, err
	})
	return []part{report["menu"], monitor["monitor"], report["report"], monitor["watched"], report["inventory"]}, err
}

// livePage shows the monitor's stored state.
func livePage(w http.ResponseWriter, r *http.Request, cache *lookout, v timeline.View) {
	parts, err := cache.parts(v, false)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Security-Policy", livePolicy+"; frame-ancestors 'none'")
	writeHTML(w, r, "live", struct {
		Profile string
		Style   template.CSS
		Script  template.JS
		Parts   []part
	}{cache.profile, template.CSS(style), template.JS(script), parts})
}

// update answers the live page's script with the parts of which it has another version.
func (d *Door) update(w http.ResponseWriter, r *http.Request, cache *lookout) {
	v, _ := d.timeline(cache.profile)                                        // the page says what is wrong
	isOlderPage := r.URL.Query().Has("report") && !r.URL.Query().Has("menu") // which has no place for some parts
	if !v.IsMonitored() || isOlderPage {
		w.WriteHeader(http.StatusResetContent)
		return
	}
	parts, err := cache.parts(v, true)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	parts = show.Only(parts, func(p part) bool { return r.URL.Query().Get(p.ID) != p.Version })
	if len(parts) == 0 {
		w.WriteHeader(http.StatusNoContent)
		return
	}
	writeHTML(w, r, "parts", parts)
}

// writeHTML compresses a template's output if it may, because the markup of many sites repeats itself.
func writeHTML(w http.ResponseWriter, r *http.Request, name string, data any) {
	var body bytes.Buffer
	if err := page.ExecuteTemplate(&body, name, data); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.Header().Set("Vary", "Accept-Encoding")
	var out io.Writer = w
	if slices.Contains(strings.Split(strings.ReplaceAll(r.Header.Get("Accept-Encoding"), " ", ""), ","), "gzip") {
		w.Header().Set("Content-Encoding", "gzip")
		packer, _ := gzip.NewWriterLevel(w, gzip.BestSpeed) // the level is valid
		defer packer.Close()
		out = packer
	}
	_, _ = body.WriteTo(out)
}

// timeline is empty for a server that reads none.
func (d *Door) timeline(profile string) (timeline.View, error) {
	if d.Timelines == nil {
		return timeline.View{}, nil
	}
	return d.Timelines.Of(profile)
}
