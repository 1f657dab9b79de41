package main

import (
	"fmt"
	"regexp"
	"strings"
)

// These decoys are real findings, which break no site. The standing ones are there while the sites still work.

var (
	// standingWords must be in no conclusion and no advice, except as possibly related.
	standingWords   = regexp.MustCompile(`CT 9\d{3}|shares its address|` + sharedMAC + `|` + lostNode)
	possiblyRelated = regexp.MustCompile(`Possibly related: .*?\.( |$)`)
)

const (
	sharedMAC = "BC:24:11:99:99:99"
	lostNode  = "pve9"
)

var (
	staticInterface = regexp.MustCompile(`(?m)^(\S+/lxc/)(\d+)\.conf:net0: .*?(bridge=\w+).*?(ip=[\d./]+).*\n`)
	listedContainer = regexp.MustCompile(`"(\d+)": (\{ ?"node": "\w+", "type": "lxc", "version": \d+ ?\})`)
)

// addStandingFindings gives each LXC guest a stopped copy with its address, and a spare interface with the
// same MAC address as the others.
func (round *recordedRound) addStandingFindings() {
	for _, phase := range []labPhase{beforeFaults, duringFaults} {
		round.edit("guest-configs", phase, func(configs string) string {
			configs = firstInterface.ReplaceAllString(configs, "${0}${1}net6: name=eth6,bridge=vmbr0,hwaddr="+sharedMAC+"\n")
			for _, m := range staticInterface.FindAllStringSubmatch(configs, -1) {
				configs += fmt.Sprintf("%s9%s.conf:net0: name=eth0,%s,%s\n", m[1], m[2], m[3], m[4])
			}
			return configs
		})
		round.edit("state", phase, func(state string) string {
			const samples = "==> /etc/pve/.rrd <==\n"
			for _, m := range listedContainer.FindAllStringSubmatch(state, -1) {
				stopped := fmt.Sprintf("pve-vm-9.0/9%s:0:copy:stopped:0:%d:1:U:1073741824:U:0:0:U:U:U:U:U:U:U:U:U:U:U\n", m[1], round.Phases[phase].Sampled.Unix())
				state = strings.Replace(state, samples, samples+stopped, 1)
			}
			return listedContainer.ReplaceAllString(state, `"9$1": $2,`+"\n$0")
		})
	}
}

// loseNode gives a cluster a further member, which is offline during the faults and has no guests.
func (round *recordedRound) loseNode() {
	const members = `"nodelist": {`
	for _, phases := range round.Outputs { // several commands read the list of members
		if output, ok := phases[duringFaults]; ok {
			output.Stdout = strings.Replace(output.Stdout, members, members+`"`+lostNode+`": {"id": 9, "online": 0},`, 1)
			phases[duringFaults] = output
		}
	}
}

// edit changes the output of a command on every node.
func (round *recordedRound) edit(command string, phase labPhase, change func(stdout string) string) {
	for key, phases := range round.Outputs {
		if output, ok := phases[phase]; ok && strings.Fields(key)[1] == command {
			output.Stdout = change(output.Stdout)
			phases[phase] = output
		}
	}
}
