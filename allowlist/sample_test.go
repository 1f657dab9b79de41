package allowlist

import (
	"slices"
	"strings"
)

// samples are values that each slot admits.
var samples = map[string][]string{
	"{vmid}":        {"100", "101", "999999999"},
	"{pid}":         {"1", "4180", "4194304"},
	"{init}":        {"1", "4180", "4194304"},
	"{node}":        {"pve1", "a", "PVE-1", strings.Repeat("n", 63)},
	"{storage}":     {"local", "a", "Tank_1.b-c", "s" + strings.Repeat("t", 99)},
	"{container}":   {strings.Repeat("0123456789abcdef", 4), strings.Repeat("f", 64)},
	"{cid}":         {strings.Repeat("0123456789abcdef", 4)},
	"{object}":      {"0123456789ab", strings.Repeat("f", 64)},
	"{name}":        {"systemd-photos", "stack_web_1"},
	"{unit}":        {"nginx.service", "postgresql@17-main.service"},
	"{pbstask}":     {"UPID:pbs:000003A1:00000C2F:0000001B:6B0B8E29:backup", "UPID:a:00000001:100000000:00000000:6B0B8E29:garbage_collection"},
	"{task}":        {"UPID:pve1:000A1B2C:01F4A3B7:692B0E10:vzdump", "UPID:a:00000001:100000000:692B0E10:move_volume"},
	"{logs}":        {"none", "lib"},
	"{uid}":         {"1000", "1", "3999999999"},
	"{lines}":       {"100", "1000"},
	"{bytes}":       {"1000", "24000", "209000"},
	"{seconds}":     {"2", "1", "9"},
	"{packaged}":    {"1", "0"},
	"{machine}":     {"0", "1", "4180"},
	"{sample}":      {"none", "proc"},
	"{tree}":        {"etc", "home", "apps"},
	"{mountpoint}":  {"/", "/home", "/mnt/.disk-2"},
	"{directories}": {"/", `/\|/srv\|/srv/\.a-b_c`},
	"{trees}":       {"/", `/\|/srv/\.a-b_c`},
	"{since}":       {"@1795953400"},
	"{until}":       {"@1795953550"},
	"{ip}":          {"10.0.0.9", "192.168.254.255", "fd00::1", "2001:db8::a:b"},
	"{pool}":        {"rpool", "tank-2"},
	"{disk}":        {"sda", "sdzzz", "nvme0n1", "nvme12n345"},

	"{container,network}": {"container", "network"},
	"{system,network}":    {"system", "network"},
	"{info,ls}":           {"info", "ls"},
}

// sampled returns permitted words of f, one set for each round of values; those
// that repeat a slot come last, with 1, 2 and the most values.
func sampled(f Form) (out [][]string) {
	for round := range 4 {
		out = append(out, fill(f.Argv, round))
	}
	if i := repeatingIndex(f.Argv); i >= 0 {
		for _, times := range []int{2, repeats(f.Argv[i])} {
			words := fill(f.Argv, 0)
			for len(words) < len(f.Argv)-1+times {
				name := repeatingSlot(f.Argv[i]).name
				word := strings.Replace(f.Argv[i], name, fill(argv{name}, len(words))[0], 1)
				words = slices.Insert(words, i+1, fill(argv{word}, 0)...)
			}
			out = append(out, words)
		}
	}
	return out
}

func fill(pattern argv, round int) []string {
	words := make([]string, len(pattern))
	for i, p := range pattern {
		words[i] = p
		if !hasSlot(p) {
			continue
		}
		for name, values := range samples {
			words[i] = strings.ReplaceAll(words[i], name, values[round%len(values)])
		}
	}
	return words
}

func hostRole(f Form) Role {
	if f.Role == Both {
		return PVE
	}
	return f.Role
}

func hasSlot(pattern string) bool {
	segments, _ := segmentsOf(pattern)
	return slices.ContainsFunc(segments, func(p string) bool { s, _ := slotOf(p); return s != nil })
}

// repeats is how often a word may stand, 0 for once.
func repeats(pattern string) int {
	if s := repeatingSlot(pattern); s != nil {
		return s.most
	}
	return 0
}
