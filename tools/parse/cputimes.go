package parse

import (
	"regexp"
	"strings"
)

// CPUTimes is how one CPU has spent its time since boot, in clock ticks.
type CPUTimes struct {
	Name   string // cpu0
	Kernel int64  // in system calls, kernel threads and interrupt handlers
	Total  int64
}

// cpuTimesLine captures user, nice, system, idle, iowait, irq, softirq and steal. The time of
// guests is part of user; see proc_stat(5).
var cpuTimesLine = regexp.MustCompile(`^(cpu\d+)((?: \d{1,15}){8})\b`)

// cpuTimes reads the lines of single CPUs in /proc/stat.
//
//	cpu0 4705 150 1120 16250 520 0 30 0 0 0
func cpuTimes(text string) []CPUTimes {
	const (
		system  = 2
		irq     = 5
		softirq = 6
	)
	var cpus []CPUTimes
	for line := range strings.Lines(text) {
		m := cpuTimesLine.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		cpu := CPUTimes{Name: m[1]}
		for i, field := range strings.Fields(m[2]) {
			ticks := digitsValue(field)
			cpu.Total += ticks
			if i == system || i == irq || i == softirq {
				cpu.Kernel += ticks
			}
		}
		cpus = append(cpus, cpu)
	}
	return cpus
}
