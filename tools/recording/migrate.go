package recording

import (
	"encoding/asn1"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/show"
)

// This file makes the entries of earlier releases answer today's commands.

// A substitute is a command that reads the same as another.
type substitute struct {
	id string
	// convert is nil if the output has the same format.
	convert func(stdout []byte) []byte
	// isRecordedToo is set if recordings have its own output, so that the other's is dropped.
	isRecordedToo bool
}

// successors has the commands that have left the allowlist, by their IDs.
var successors = map[string]substitute{
	"certificates":         {id: "certificate-files", convert: asCertificateFiles},
	"firewall-rules":       {id: "firewall-config", convert: asFirewallConfig},
	"host-docker-errors":   {id: "host-docker-log-errors"},
	"host-proxy-routes":    {id: "host-proxy-config"},
	"local-notes":          {id: "local-dump-notes"},
	"lxc-automounts":       {id: "lxc-mount-tables", isRecordedToo: true},
	"lxc-compose-mount":    {id: "lxc-compose-files"},
	"lxc-container-routes": {id: "lxc-container-config"},
	"lxc-dhcp-dnsmasq":     {id: "lxc-dhcp-records"},
	"lxc-mounts":           {id: mountTableCommand},
	"lxc-traefik-routes":   {id: "lxc-traefik-config"},
	"pbs-chunks":           {id: "pbs-gc-status"},
	"pbs-jobs":             {id: "pbs-job-results"},
	"qemu-compose-mount":   {id: "qemu-compose-files"},
	"qemu-dhcp-records":    {id: "qemu-dhcp-config"},
	"qemu-proxy-routes":    {id: "qemu-proxy-config"},
	"storage-notes":        {id: "storage-dump-notes"},
	"task-errors":          {id: "task-log-errors"},
}

// CurrentKey returns the name that an entry has today.
func CurrentKey(key string) string {
	id := commandID(key)
	next, isRemoved := successors[id]
	switch {
	case !isRemoved:
		return key
	case keyParametersOf(next.id) == nil:
		return next.id
	case strings.HasSuffix(id, "-compose-mount"):
		return next.id + withoutUnusedStart(strings.TrimPrefix(key, id))
	}
	return next.id + strings.TrimPrefix(key, id)
}

// withoutUnusedStart turns the parameters +VMID+SECONDS+opt+none+none and +VMID+SECONDS+none+mnt+disk into those for
// a mount point.
func withoutUnusedStart(parameters string) string {
	if shorter := strings.Replace(parameters, "+none+none", "", 1); shorter != parameters {
		return shorter
	}
	return strings.Replace(parameters, "+none", "", 1)
}

// migrate renames the entries of removed commands. If their successor has printed something too, that stays.
func migrate(answers map[string]Answer) {
	for _, key := range slices.Sorted(maps.Keys(answers)) {
		id := commandID(key)
		next, isRemoved := successors[id]
		if !isRemoved {
			continue
		}
		a, nextKey := answers[key], CurrentKey(key)
		delete(answers, key)
		if next.isRecordedToo {
			continue
		}
		own, hasOwn := answers[nextKey]
		if !hasOwn {
			own, hasOwn = answers[next.id] // which holds for all parameters
		}
		if hasOwn && (len(own.Stdout) > 0 || a.Lost != "") {
			continue
		}
		if next.convert != nil && len(a.Stdout) > 0 {
			a.Stdout = next.convert(a.Stdout)
		}
		a.Lost = strings.ReplaceAll(a.Lost, id, next.id)
		answers[nextKey] = a
	}
}

func asFirewallConfig(rules []byte) []byte {
	return slices.Concat([]byte(parse.InboundRulesOnly), rules)
}

// asCertificateFiles turns the list of pvesh into certificates that hold only their expiry date. It leaves
// anything else for the parser to reject.
func asCertificateFiles(list []byte) (files []byte) {
	var rows []struct {
		Filename string
		NotAfter *int64
	}
	if json.Unmarshal(list, &rows) != nil {
		return list
	}
	for _, row := range rows {
		if row.NotAfter == nil {
			return list
		}
		var certificate struct {
			Body struct {
				Serial, Algorithm, Issuer asn1.RawValue
				Validity                  struct{ NotBefore, NotAfter time.Time }
			}
		}
		body, expiry := &certificate.Body, time.Unix(*row.NotAfter, 0).UTC()
		body.Serial, body.Algorithm, body.Issuer = asn1.NullRawValue, asn1.NullRawValue, asn1.NullRawValue
		body.Validity.NotBefore, body.Validity.NotAfter = expiry, expiry
		der, err := asn1.Marshal(certificate)
		if err != nil {
			return list
		}
		directory := "/etc/pve/local/"
		if row.Filename == "pve-root-ca.pem" {
			directory = "/etc/pve/"
		}
		files = fmt.Appendf(files, "%s%s:%s\x00", directory, row.Filename, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	return files
}

// olderCommands has, for some commands, the one whose output gave their facts in earlier releases. Both are
// still in the allowlist, and take the same parameters.
var olderCommands = map[string]substitute{
	"lxc-fstab":  {id: "lxc-system-files"},
	"node-fstab": {id: "node-config", convert: asNodeFstab},
	"qemu-fstab": {id: "qemu-system-files"},
	"vmid-rules": {id: "option-settings", convert: asVMIDRules},
}

// fromOlderCommand answers a command to which a source has no answer, or only a gate's refusal.
func fromOlderCommand(s Source, c allowlist.Command, own Answer, hasOwn bool) (Answer, bool) {
	older, exists := olderCommands[c.ID()]
	if !exists || hasOwn && own.Lost == "" && !c.Form().UnknownToGate(own.Exit, own.Stderr) {
		return Answer{}, false
	}
	values := c.Values()
	words := allowlist.ByID(older.id).Words(slices.Concat(values["vmid"], values["pid"], values["init"])...)
	a, ok := s.Answer(must(allowlist.Check(allowlist.Both, words...)))
	if older.convert != nil && len(a.Stdout) > 0 {
		a.Stdout = older.convert(a.Stdout)
	}
	return a, ok && a.Lost == ""
}

func asNodeFstab(nodeConfig []byte) (fstab []byte) {
	config, _, _ := parse.ParseNodeConfig(nodeConfig) // what cannot be parsed has no entries
	fstab = []byte("/etc/fstab:0:#\n")                // an fstab without entries was read too
	for i, entry := range config.Fstab {
		fstab = fmt.Appendf(fstab, "/etc/fstab:%d: %s %s%s\n", i+1, entry.Target, entry.Type, show.If(entry.ReadOnly, " ro"))
		if entry.OnDemand {
			fstab = fmt.Appendf(fstab, "/etc/fstab:%d:noauto\n", i+1)
		}
	}
	return fstab
}

// asVMIDRules has no list of used VMIDs. Where that matters, the value of unique is withheld, which the parser rejects.
func asVMIDRules(options []byte) (rules []byte) {
	for line := range strings.Lines(string(options)) {
		path, text, _ := strings.Cut(line, ":")
		if path == "/etc/pve/.members" || path == "/etc/pve/datacenter.cfg" && strings.HasPrefix(strings.TrimSpace(text), "next-id") {
			rules = append(rules, text...)
		}
	}
	return rules
}

// isRefusedSearch reports whether a gate did not know a search of a VM. The client then recorded a smaller one,
// to which a replay gets only if this one is missing.
func isRefusedSearch(id string, a Answer) bool {
	searches := []string{"qemu-survey", "qemu-busybox-survey", "qemu-processes", "qemu-overview"}
	return slices.Contains(searches, id) && allowlist.ByID(id).UnknownToGate(a.Exit, a.Stderr)
}
