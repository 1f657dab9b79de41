package workloads

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"pvelens/tools/show"
)

// unknown marks a value that was not measured, where an empty cell could be taken for "none".
const unknown = "?"

// Screen lays out the report.
func (r Report) Screen() (tables []show.Table) {
	for _, table := range []show.Table{
		show.TableOf("", r.Running, "machine name kind >cpu() >cpu_limit() >memory() >mem_limit() user()",
			cpuText, cpuLimitText, memoryText, memoryLimitText, usersText),
		show.TableOf("", r.Services, "machine service=name state user() at_boot() setting=boot_setting", usersText, bootText),
		show.TableOf("", r.jobsOf(Timer), "machine timer=name schedule next() last() user", nextText, lastText),
		show.TableOf("", r.jobsOf(Cron), "machine cron_job() schedule user program() note", cronPlaceText, programText),
		show.TableOf("", r.DiskTotals, "machine kind count in_use size_bytes >unused()", unusedText),
		show.TableOf("", r.DiskItems, "machine name kind size_bytes in_use()", func(i DiskItem) string { return show.YesNo(i.InUse) }).
			Noted(show.More(r.MoreDiskItems, "")),
		show.TableOf("", r.Mounts, "machine container path() uid:gid() mode() on_node=owner_on_node", sourceText, ownerText, modeText),
	} {
		if len(table.Rows) > 0 {
			tables = append(tables, table)
		}
	}
	if len(r.Notes) > 0 {
		tables = append(tables, show.Table{Notes: r.Notes})
	}
	return tables
}

func cpuText(w Workload) string {
	if w.CPUCores == nil {
		return unknown
	}
	return fmt.Sprintf("%.1f%%", *w.CPUCores*100)
}

func cpuLimitText(w Workload) string {
	return cmp.Or(show.Share(w.CPULimitCores), string(w.CPULimit), unknown)
}

func memoryText(w Workload) string {
	if w.MemoryEstimated {
		return "~" + show.Size(w.MemoryBytes)
	}
	return cmp.Or(show.Size(w.MemoryBytes), unknown)
}

func memoryLimitText(w Workload) string {
	return cmp.Or(show.Size(w.MemoryLimitBytes), string(w.MemoryLimit), unknown)
}

func usersText(w Workload) string { return cmp.Or(strings.Join(w.Users, ", "), unknown) }

func bootText(w Workload) string { return strings.ReplaceAll(string(w.Boot), "_", " ") }

func nextText(j Job) string { return cmp.Or(j.NextAt, j.State) }

func lastText(j Job) string {
	if j.LastResult != "" {
		return show.Join(" ", "failed", j.LastAt)
	}
	return j.LastAt
}

func cronPlaceText(j Job) string {
	return strings.TrimPrefix(strings.TrimPrefix(j.Name, "/etc/"), "/var/spool/cron/")
}

func programText(j Job) string { return path.Base(cmp.Or(j.Runs, unknown)) }

func unusedText(t DiskTotal) string {
	return cmp.Or(show.Size(t.UnusedBytes), show.If(t.Kind != Log, unknown))
}

func sourceText(m Mount) string {
	if volume, ok := strings.CutPrefix(m.Source, "/var/lib/docker/volumes/"); ok {
		return strings.TrimSuffix(volume, "/_data")
	}
	return m.Source
}

func modeText(m Mount) string {
	return show.Join(" ", m.Mode, strings.Replace(m.Type, "directory", "dir", 1))
}

func ownerText(m Mount) string {
	if m.UID == nil {
		return unknown
	}
	return fmt.Sprintf("%d:%d", *m.UID, *m.GID)
}
