package tools

import (
	"slices"
	"testing"

	"pvelens/fixtures"
	"pvelens/fixtures/scenarios"
	"pvelens/tools/recording"
)

// simulatingLogs returns a scenario whose machines answer the log commands, and may be sent them.
func simulatingLogs(sc fixtures.Scenario) fixtures.Scenario {
	sc.Logs, sc.Machines = true, slices.Clone(sc.Machines)
	for i, m := range sc.Machines {
		if m.Source != nil {
			sc.Machines[i].Source = fixtures.WithServices(m.Source, nil)
		}
	}
	return sc
}

// floodedJournals are too long to be read whole.
func floodedJournals() logReplies {
	flood := journalOf(distinctMessages(5000)...)
	inVM := fixtures.Answer(recording.GuestExec(recording.Answer(flood)))
	return logReplies{"host-journal": replyWith(flood), "lxc-journal": replyWith(flood), "qemu-journal-tail": replyWith(inVM)}
}

// withoutTails is floodedJournals behind a gate that lacks the smaller reads of a VM.
func withoutTails() logReplies {
	replies := logReplies{"qemu-journal": floodedJournals()["qemu-journal-tail"]}
	for _, id := range []string{"qemu-journal-tail", "qemu-unit-journal-tail", "qemu-log-files-tail"} {
		replies[id] = replyWith(fixtures.Answer{Exit: 126, Stderr: []byte("pvelens-gate: refused (no-form)\n")})
	}
	return replies
}

// sentForLogs asks for the logs of each kind of machine, service, container and task, and returns
// the commands that this sent.
func sentForLogs(t *testing.T) map[string]bool {
	sent := map[string]bool{}
	task := answer[*TaskList](t, withLogs(t, fixtures.Homelab(), nil), "recent_tasks", `{"failed":true}`).Items[0].UPID
	for _, tt := range []struct {
		scenario fixtures.Scenario
		replies  logReplies
		subjects []string
	}{
		{fixtures.Homelab(), nil, []string{"pve1", "106", "110", "106/paperless-webserver", "110/jellyfin", task}},
		{withBundles(newVMHomelab(1).scenario(t)), nil, []string{"104", "102/wiki"}},
		{fixtures.Homelab(), withoutTails(), []string{"110/docker.service"}},
		{fixtures.Homelab(), floodedJournals(), []string{"pve1/pveproxy", "113/zigbee2mqtt", "110/docker.service"}},
		{simulatingLogs(scenarioNamed("docker-zoo")), nil, []string{"308/punhealthy", "406/punhealthy"}},
		{simulatingLogs(scenarioNamed("docker-hosts")), nil, []string{"nas", "nas/mounts", "podbox/punhealthy"}},
		{scenarios.Cluster(t, "pbs-incoming-backup-failed"), nil, []string{"UPID:pbs1:00000081:0003B4BC:00000008:6B300EB0:backup"}},
	} {
		env := withLogs(t, tt.scenario, tt.replies)
		for _, subject := range tt.subjects {
			if r := logsOf(t, env, subject, ""); !r.Complete || len(r.Items) == 0 && tt.replies == nil {
				t.Errorf("%s: %s", subject, encodedLogs(t, r))
			}
		}
		for id := range forms(t, env) {
			sent[id] = true
		}
	}
	return sent
}
