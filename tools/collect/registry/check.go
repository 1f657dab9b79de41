// Package registry asks public registries whether images are out of date, and caches the verdicts.
package registry

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/model/imagetags"
	"pvelens/transport"
)

const (
	checkTimeout   = 30 * time.Second
	deadlineMargin = 500 * time.Millisecond // for the rest of the caller's answer
)

// An Image is what a container runs.
type Image struct {
	Reference string   // as the container names it
	Digests   []string // the image's RepoDigests
	ID        string
}

// A Client asks registries. Its caller must have the owner's permission.
type Client struct {
	Connect func(registry string) *transport.RegistryConn
	// Cache is a folder that all profiles and processes share; "" is none.
	Cache string
	Now   func() time.Time
	// Script answers instead of any registry, for the demo and scenarios. See [scriptedSource].
	Script string
}

// A query is an image that a permitted registry may know.
type query struct {
	imagetags.Reference
	host    string
	digests []string // any of which names the running image
	// mayBeLocal is the image's digest if the containerd store has made it up, as it does for local builds too.
	mayBeLocal string
	verdict    *imagetags.Verdict
}

// Check returns a verdict for each image, shortly before the context's deadline at the latest.
func (c Client) Check(ctx context.Context, images []Image) []imagetags.Verdict {
	timeout := checkTimeout
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(deadline)-deadlineMargin)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	verdicts := make([]imagetags.Verdict, len(images))
	var queries []query
	for i, image := range images {
		q, reason := newQuery(image)
		q.verdict = &verdicts[i]
		switch {
		case reason != "":
			q.answer(imagetags.Verdict{Reason: reason}, time.Time{})
		case c.Script != "":
			q.answer(q.compare(readScript(c.Script, q)), c.Now())
		default:
			queries = append(queries, q)
		}
	}
	c.askUnlessCached(ctx, queries)
	return verdicts
}

// newQuery returns a reason if nothing may be sent about the image.
func newQuery(image Image) (query, imagetags.Reason) {
	reference, _ := imagetags.ParseReference(image.Reference)
	q := query{Reference: reference, host: hostOf(reference)}
	switch {
	case q.Tag == "":
		return q, imagetags.NoTag
	case q.Registry == "localhost":
		return q, imagetags.Local
	case q.host == "":
		return q, imagetags.Unlisted
	}
	wasPulled := q.Digest != ""
	q.digests = []string{q.Digest, image.ID}
	for _, name := range image.Digests {
		origin, _ := imagetags.ParseReference(name)
		q.digests = append(q.digests, origin.Digest)
		wasPulled = wasPulled || origin.Digest != "" && q.isIn(origin)
		if origin.Digest == image.ID {
			q.mayBeLocal = origin.Digest
		}
	}
	if !wasPulled {
		return q, imagetags.Local
	}
	slices.Sort(q.digests)
	q.digests = slices.Compact(q.digests)
	return q, ""
}

func hostOf(r imagetags.Reference) string {
	registry, _ := allowlist.RegistryNamed(r.Registry)
	return registry.Host
}

func (q query) isIn(r imagetags.Reference) bool {
	return q.host == hostOf(r) && q.Repository == r.Repository
}

// key includes the digests, so that a newly pulled image is never compared with an older answer.
func (q query) key() string {
	return q.host + "/" + q.Repository + ":" + q.Tag + "@" + q.Digest + " " + strings.Join(q.digests, " ")
}

func (q query) answer(v imagetags.Verdict, at time.Time) {
	v.Floating, v.Pinned, v.CheckedAt = !imagetags.IsVersion(q.Tag), q.Digest != "", at
	*q.verdict = v
}

// ask answers the queries, and returns the hosts that must be left alone for a while.
func (c Client) ask(ctx context.Context, queries []query) map[string]pause {
	hosts, repositories := map[string]*host{}, map[string][]query{}
	for _, q := range queries {
		if hosts[q.host] == nil {
			hosts[q.host] = newHost(c.Connect(q.Registry))
		}
		name := q.host + "/" + q.Repository
		repositories[name] = append(repositories[name], q)
	}
	var running sync.WaitGroup
	for _, queries := range repositories {
		running.Go(func() {
			h := hosts[queries[0].host]
			h.slots <- struct{}{}
			defer func() { <-h.slots }()
			source := newRemoteSource(ctx, h, queries[0])
			for _, q := range queries {
				q.answer(q.compare(source), c.Now())
			}
		})
	}
	running.Wait()
	pauses := map[string]pause{}
	for name, h := range hosts {
		h.conn.Close()
		if p := h.paused.Load(); p != nil {
			pauses[name] = *p
		}
	}
	return pauses
}
