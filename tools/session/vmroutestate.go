package session

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"pvelens/tools/history/statefile"
	"pvelens/tools/show"
	"pvelens/transport"
)

const (
	// A connection that fails after noticeableWait is not tried for deadRouteBackoff, by any process.
	noticeableWait   = time.Second
	deadRouteBackoff = 2 * time.Minute
)

// A routeState is what the process knows of one login to one VM.
type routeState struct {
	vmid        int
	file        string // holds a failure for other processes; "" if no history is kept
	identifying sync.Mutex
	slow        agentBackoff

	mu          sync.Mutex
	connections []uint64 // the last ones that were verified
	failure     routeFailure
	hasWorked   bool
}

type routeFailure struct {
	Err   *Error    `json:"error"`
	Until time.Time `json:"until"`
	call  Sequence
}

// routeStateOf starts afresh if the login or the VM's network devices change.
func (v *VMRoutes) routeStateOf(host *transport.Host) *routeState {
	t := host.Target
	key := sha256.Sum256(fmt.Appendln(nil, v.vm.ClusterName, v.vm.VMID, v.vm.MACs(), t.Name, t.User, t.HostName, t.Port, host.Become))
	known, ok := v.s.routeStates.Load(key)
	if !ok {
		state := &routeState{vmid: v.vm.VMID}
		if v.s.History != "" {
			state.file = filepath.Join(v.s.History, fmt.Sprintf("ssh-%d-%x.json", v.vm.VMID, key[:6]))
			_ = statefile.ReadJSON(state.file, statefile.LargestCache, &state.failure) // losing it costs one wait
		}
		known, _ = v.s.routeStates.LoadOrStore(key, state)
	}
	return known.(*routeState)
}

// VMsReadOverSSH returns the VMIDs whose own SSH servers have answered this process.
func (f *Fleet) VMsReadOverSSH() (vmids []int) {
	for _, known := range f.routeStates.Range {
		state := known.(*routeState)
		state.mu.Lock()
		if state.hasWorked {
			vmids = append(vmids, state.vmid)
		}
		state.mu.Unlock()
	}
	slices.Sort(vmids)
	return slices.Compact(vmids)
}

func (r *routeState) hasVerified(connection uint64) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return connection == anyConnection && len(r.connections) > 0 || slices.Contains(r.connections, connection)
}

func (r *routeState) noteVerified(connection uint64) {
	r.forgetFailure()
	r.mu.Lock()
	defer r.mu.Unlock()
	previous := r.connections[max(len(r.connections)-1, 0):] // commands may still run on it
	r.connections, r.hasWorked = append(previous, connection), true
}

// recentFailure holds back later calls only if they have another route.
func (r *routeState) recentFailure(call Sequence, isSpare bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	left := time.Until(r.failure.Until)
	if r.failure.Err != nil && (r.failure.call == call || isSpare && left > 0 && left <= deadRouteBackoff) {
		return r.failure.Err
	}
	return nil
}

func (r *routeState) noteFailure(err *Error, call Sequence, waited time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.connections = nil
	isDead := waited >= noticeableWait && (err.Code == show.Timeout || err.Code == show.HostUnreachable)
	if r.failure.call == call && !isDead { // commands that fail together count once
		return
	}
	r.failure = routeFailure{Err: err, Until: time.Now().Add(ShortBackoff), call: call}
	if !isDead {
		return
	}
	r.failure.Until = time.Now().Add(deadRouteBackoff)
	if r.file != "" && os.MkdirAll(filepath.Dir(r.file), 0o700) == nil {
		_ = statefile.Replace(r.file, "", func(file *os.File) error { return json.NewEncoder(file).Encode(r.failure) }) // it is only a cache
	}
}

func (r *routeState) forgetFailure() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.failure.Err != nil && r.file != "" {
		_ = os.Remove(r.file) // it expires anyway
	}
	r.failure = routeFailure{}
}
