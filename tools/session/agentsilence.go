package session

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/history/statefile"
	"pvelens/tools/show"
	"pvelens/transport"
)

// Proxmox VE logs an error for each request to a silent guest agent. This file keeps the scans of
// all processes, and their lists of guests, from asking one again and again. Any other question asks at once.

var scanTools = []string{"watch", "report", "status", "checks", "config_audit"}

// The limits of the pause after a silence.
const (
	shortestAbsentPause = 10 * time.Minute // for an agent that has never been seen to run
	longestAbsentPause  = 24 * time.Hour
	longestWatchedPause = 4 * time.Hour    // for one that has stopped, whose alert is open
	briefSilence        = 15 * time.Minute // until then, one that has stopped is always asked
	listPause           = 5 * time.Minute  // for lists of guests
)

// An agentSilence is a series of unanswered requests, with Proxmox's reply to the last one.
type agentSilence struct {
	Since   time.Time `json:"since"`
	AskedAt time.Time `json:"asked_at"`
	Exit    int       `json:"exit"`
	Stderr  string    `json:"stderr"`
}

// pause grows with the silence, so that a short one ends as soon as the agent is back.
func (q agentSilence) pause(hasWorked, isWatched bool) time.Duration {
	lasted := q.AskedAt.Sub(q.Since)
	switch {
	case !hasWorked:
		return min(max(2*lasted, shortestAbsentPause), longestAbsentPause)
	case isWatched && lasted >= briefSilence:
		return min(lasted/2, longestWatchedPause)
	}
	return 0 // somebody may be waiting for a repair to show
}

func (q agentSilence) reply(form allowlist.Form) Output {
	return Output{Form: form, Result: transport.Result{Exit: q.Exit, Stderr: []byte(q.Stderr)}}
}

// silenceFile is "" if no history is kept, and for a recording, which must hold every reply.
func (v *VMRoutes) silenceFile() string {
	marker := v.agentMarker()
	if marker == "" || v.s.Source != "" || v.s.Via != nil {
		return ""
	}
	return filepath.Join(v.s.History, "silent-"+filepath.Base(marker)+".json")
}

// storedSilence ignores what happened before the VM last finished booting.
func (v *VMRoutes) storedSilence() (silence agentSilence, found bool) {
	if statefile.ReadJSON(v.silenceFile(), statefile.LargestCache, &silence) != nil || v.vm.UptimeS == nil {
		return agentSilence{}, false
	}
	age := time.Since(silence.AskedAt)
	return silence, age >= 0 && age < time.Duration(*v.vm.UptimeS-StartsWithin)*time.Second
}

// silenceInForce returns the silence that keeps this call from asking a VM's agent.
func (v *VMRoutes) silenceInForce(e *Entry) (agentSilence, bool) {
	tool := v.s.root().Tool
	if !slices.Contains(scanTools, tool) {
		return agentSilence{}, false
	}
	silence, found := v.storedSilence()
	return silence, found && time.Since(silence.AskedAt) < silence.pause(v.AgentWorked(e), tool == "watch" || tool == "report")
}

// AgentWasJustSilent reports whether a list should not wait for a VM's agent again yet.
func (v *VMRoutes) AgentWasJustSilent() bool {
	silence, found := v.storedSilence()
	return found && time.Since(silence.AskedAt) < listPause
}

// LastAsked is an addition to the message about a silent agent, if that rests on an earlier request.
func (v *VMRoutes) LastAsked(e *Entry) string {
	silence, isInForce := v.silenceInForce(e)
	if !isInForce || time.Since(silence.AskedAt) < time.Minute {
		return ""
	}
	return fmt.Sprintf(" (last asked at %s; `pvelens why %d` asks again)", show.At(silence.AskedAt.Unix()), v.vm.VMID)
}

// rememberSilence ignores errors, because the file is only a cache.
func (v *VMRoutes) rememberSilence(out Output) {
	file := v.silenceFile()
	if file == "" || os.MkdirAll(v.s.History, 0o700) != nil {
		return
	}
	now := time.Now()
	silence := agentSilence{Since: now, AskedAt: now, Exit: out.Exit, Stderr: string(out.Stderr)}
	if earlier, found := v.storedSilence(); found {
		silence.Since = earlier.Since
	}
	_ = statefile.Replace(file, "", statefile.JSON(silence))
}

func (v *VMRoutes) forgetSilence() {
	if file := v.silenceFile(); file != "" {
		_ = os.Remove(file) // there usually is none
	}
}
