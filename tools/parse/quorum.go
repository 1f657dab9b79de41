package parse

import (
	"errors"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// Quorum is corosync's own view. Quorate is what it says, never computed from
// counts.
type Quorum struct {
	Quorate       bool          `key:"Quorate"`
	ExpectedVotes *int64        `key:"Expected votes"`
	TotalVotes    *int64        `key:"Total votes"`
	Needed        *int64        `key:"Quorum"`
	Flags         []string      `key:"Flags"`
	Members       []int64       // votes of each node that is there
	QDevice       *QuorumDevice // nil: none
}

// QuorumDevice is the QDevice as the asked node sees it: it answers, and it
// casts its vote.
type QuorumDevice struct {
	Votes         *int64
	Alive, Voting bool
}

// ParseQuorum reads corosync-quorumtool -s, and pvecm status, which begins with a block
// more. It fails without a line Quorate. A row of the membership table that cannot be
// read becomes a note. Printed by corosync-quorumtool of corosync 3.1:
//
//	Quorum:           2 Activity blocked
//	         1          1 pve1 (local)
//	0x00000001          1    A,V,NMW 10.20.0.11
//	0x00000000          1            Qdevice
func ParseQuorum(out []byte) (*Quorum, []Note, error) {
	var q Quorum
	known, table, flags := false, false, ""
	notes, _ := checkLines("quorum", "NODEID VOTES NAME", out, func(line string) bool {
		key, value, _ := strings.Cut(line, ":")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		m := quorumRow.FindStringSubmatch(line)
		switch {
		case strings.Trim(line, "-") == "":
		case strings.HasPrefix(key, "Nodeid "):
			table = true
		case table && m == nil:
			return false
		case table && strings.Trim(m[1], "0") == "":
			q.QDevice = &QuorumDevice{Votes: parseInt(m[2])}
		case table:
			q.Members = append(q.Members, *parseInt(m[2]))
			if flags == "" || m[5] != "" { // the word of the asked node, else of any
				flags = m[3]
			}
		case key == "Quorum":
			q.Needed = parseInt(firstWord(value))
		default:
			ok, _ := setField(&q, key, value)
			known = known || key == "Quorate" && ok
		}
		return true
	})
	if !known {
		return nil, nil, errors.New("quorum: expected a line Quorate: Yes or No")
	}
	if q.QDevice != nil { // NA, NV are the opposites, NR means not registered
		words := strings.Split(flags, ",")
		q.QDevice.Alive, q.QDevice.Voting = slices.Contains(words, "A"), slices.Contains(words, "V")
	}
	return &q, notes, nil
}

// quorumRow has a node's word on the QDevice, where there is one, before its name: A,V,NMW.
var quorumRow = regexp.MustCompile(`^\s*(?:0x)?([0-9a-f]+)\s+(\d{1,9})(?:\s+(\S+))?\s+([^\s(]\S*)(?:\s+\((?:(local)|votes \d+)\))?\s*$`)

// Corosync is the cluster's vote configuration. A flag that is not written is
// nil; corosync's default is off.
type Corosync struct {
	ClusterName    string         `key:"cluster_name"`
	ExpectedVotes  *int64         `key:"expected_votes"`
	TwoNode        *bool          `key:"two_node"`
	WaitForAll     *bool          `key:"wait_for_all"`
	AutoTieBreaker *bool          `key:"auto_tie_breaker"`
	Nodes          []CorosyncNode // in the order of the file
	QDevice        *CorosyncQDevice
	Fencing        string `key:"fencing"` // of datacenter.cfg: hardware, watchdog, both; "" is not written
}

// CorosyncNode is one node. Votes nil: not written, one vote.
type CorosyncNode struct {
	Name  string `key:"name"`
	ID    *int64 `key:"nodeid"`
	Votes *int64 `key:"quorum_votes"`
	// Rings are the addresses of its links. One that is given as a host name is the zero address.
	Rings []netip.Addr
}

var ringAddressKey = regexp.MustCompile(`^ring[0-7]_addr$`)

// CorosyncQDevice is the voter that is no node. Votes nil: not written.
type CorosyncQDevice struct {
	Host      string `key:"host"`
	Algorithm string `key:"algorithm"`
	Votes     *int64 `key:"votes"`
}

// ParseCorosync reads the form corosync. nil without an error means that there is no
// such file: a node that is in no cluster.
//
// The filter takes the headers of some blocks away but leaves their closing braces, so
// braces that close nothing are skipped, and the keys of the device are taken anywhere
// outside of a node. Printed by grep -hsE on /etc/pve/corosync.conf of corosync 3.1 and
// /etc/pve/datacenter.cfg of PVE 7.4 to 9.2:
//
//	nodelist {
//	  node {
//	    ring0_addr: 192.168.20.11
func ParseCorosync(out []byte) (*Corosync, []Note, error) {
	var c Corosync
	inNode := false
	notes, err := checkLines("corosync", "BLOCK {, } or KEY: VALUE", out, func(line string) bool {
		line = strings.TrimSpace(line)
		if block, opens := strings.CutSuffix(line, "{"); opens || strings.HasPrefix(line, "}") {
			block = strings.TrimSpace(block)
			if inNode = opens && block == "node"; inNode {
				c.Nodes = append(c.Nodes, CorosyncNode{})
			} else if opens && block == "device" {
				c.QDevice = &CorosyncQDevice{}
			}
			return true
		}
		key, value, ok := strings.Cut(line, ":")
		key, to := strings.TrimSpace(key), any(&c)
		if inNode {
			node := &c.Nodes[len(c.Nodes)-1]
			if ringAddressKey.MatchString(key) {
				address, _ := netip.ParseAddr(strings.TrimSpace(value))
				node.Rings = append(node.Rings, address)
			}
			to = node
		} else if c.QDevice != nil && slices.Contains([]string{"host", "algorithm", "votes"}, key) {
			to = c.QDevice
		}
		read, _ := setField(to, key, strings.TrimSpace(value))
		return ok && read
	})
	if err != nil || strings.TrimSpace(string(out)) == "" {
		return nil, nil, err
	}
	if len(c.Nodes) == 0 && c.ClusterName == "" {
		return nil, nil, errors.New("corosync: expected a nodelist or a cluster_name")
	}
	return &c, notes, nil
}

// HAState is what the HA manager and the nodes' local managers last wrote.
// Manager is nil where HA was never used. Timestamps are unix seconds. ShutDown tells of
// nodes that are off whether they were shut down; one that is missing there is not known.
type HAState struct {
	Manager  *HAManager
	LRMs     []LRM // by node
	ShutDown map[string]bool
}

// HAManager is manager_status.
type HAManager struct {
	Master    string        `key:"master_node"`
	Timestamp *int64        `key:"timestamp"`
	Nodes     []HANodeState // by name
	Services  []HAService   // by SID
	Disarmed  HADisarmMode  // empty while HA is armed
}

// HADisarmMode says what happens to HA resources after ha-manager crm-command disarm-ha.
// In either mode no node is fenced and no guest is recovered.
type HADisarmMode string

const (
	HAIgnore HADisarmMode = "ignore" // resources are handled like guests without HA
)

// HANodeState is a node in the manager's words: online, maintenance, unknown,
// fence or gone. Asked is set when a person put it into maintenance: with the shutdown
// policy migrate, a node that is shut down or rebooted is in maintenance too.
type HANodeState struct {
	Name, State string
	Asked       bool
}

// HAService is one resource: ct:101 or vm:200.
type HAService struct {
	SID    string
	Node   string `key:"node"`
	State  string `key:"state"`  // started, stopped, fence, error, ignored and so on
	Target string `key:"target"` // where it is on its way to
	// Running is set once its node has confirmed the start.
	Running bool `key:"running"`
}

// LRM is one node's local resource manager. An old Timestamp means that it is dead,
// whatever the words say.
type LRM struct {
	Node      string
	Mode      string `key:"mode"`  // active, restart, shutdown or maintenance
	State     string `key:"state"` // wait_for_agent_lock, active or lost_agent_lock
	Timestamp *int64 `key:"timestamp"`
}

// ParseHAState reads the form ha-state, whose files have one line each. Printed by grep -rs
// on files of PVE 7.4 to 9.2:
//
//	/etc/pve/nodes/pve3/lrm_status:{"mode": "active", "results": {}, "state": "active", "timestamp": 1795970465}
func ParseHAState(out []byte) (*HAState, []Note, error) {
	s := &HAState{LRMs: []LRM{}}
	var inside []Note
	notes, err := checkLines("ha state", "/etc/pve/FILE:JSON", out, func(line string) bool {
		m := haStateLine.FindStringSubmatch(line)
		if m == nil {
			return false
		}
		o, err := jsonOne("ha state", []byte(m[2]))
		if err != nil {
			return false
		}
		if m[1] == "" {
			s.Manager = haManager(o)
		} else {
			o.fill(add(&s.LRMs, LRM{Node: m[1]}))
		}
		inside = append(inside, *o.notes...)
		return true
	})
	sortRows(s.LRMs, func(a, b LRM) int { return strings.Compare(a.Node, b.Node) })
	return s, append(inside, notes...), err
}

var haStateLine = regexp.MustCompile(`^/etc/pve/(?:ha/manager_status|nodes/([^/]+)/lrm_status):(.*)$`)

func haManager(o jsonObject) *HAManager {
	m := &HAManager{Nodes: []HANodeState{}, Services: []HAService{}}
	o.fill(m)
	m.Disarmed = HADisarmMode(o.in("disarm").text("mode"))
	nodes, requests := o.in("node_status"), o.in("node_request")
	for _, name := range nodes.keys() {
		if name != "" { // left over from a node that was removed
			m.Nodes = append(m.Nodes, HANodeState{name, nodes.text(name), requests.in(name).yes("maintenance")})
		}
	}
	for sid, v := range o.in("service_status").each() {
		service := HAService{SID: sid}
		v.fill(&service)
		m.Services = append(m.Services, service)
	}
	return m
}

// Departures reads the form departures: of each node that left the cluster, by its
// number, whether it was shut down, or was there no more. Printed by journalctl, which may
// begin with the latest, of what corosync 3.1 says:
//
//	1795858800.512044 pve1 corosync[1312]:   [CFG   ] Node 3 was shut down by sysadmin
//	1795858801.980120 pve1 corosync[1312]:   [TOTEM ] A new membership (1.5f) was formed. Members joined: 2 left: 3
func Departures(out []byte) (shutDown map[int64]bool, notes []Note, err error) {
	shutDown, _, notes, err = membershipChanges(out)
	return shutDown, notes, err
}

// Returns reads the same output. It gives the Unix time at which a node joined, if that is its
// latest change and followed a shutdown.
func Returns(out []byte) (returned map[int64]int64, notes []Note, err error) {
	_, returned, notes, err = membershipChanges(out)
	return returned, notes, err
}

func membershipChanges(out []byte) (shutDown map[int64]bool, returned map[int64]int64, notes []Note, err error) {
	shutDown, returned = map[int64]bool{}, map[int64]int64{}
	inOrder := strings.Join(slices.Sorted(strings.Lines(string(out))), "")
	notes, err = checkLines("departures", "SECONDS HOST corosync: MEMBERSHIP CHANGE", []byte(inOrder), func(line string) bool {
		m := departure.FindStringSubmatch(line)
		if m == nil {
			return strings.HasPrefix(line, "-- ") // the journal's own remarks
		}
		if m[1] != "" {
			shutDown[*parseInt(m[1])] = true
		}
		seconds, _, _ := strings.Cut(line, ".")
		for _, id := range strings.Fields(m[2]) {
			if at := parseInt(seconds); at != nil && shutDown[*parseInt(id)] {
				returned[*parseInt(id)] = *at
			}
			shutDown[*parseInt(id)] = false
		}
		for _, id := range strings.Fields(m[3]) {
			shutDown[*parseInt(id)] = shutDown[*parseInt(id)] // seen, if nothing else
			delete(returned, *parseInt(id))
		}
		return true
	})
	return shutDown, returned, notes, err
}

var departure = regexp.MustCompile(`^\d+\.\d+ .*(?:Node (\d{1,9}) was shut down|Members(?: joined:((?: \d{1,9})+))?(?: left:((?: \d{1,9})+))?$)`)
