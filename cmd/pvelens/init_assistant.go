package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"pvelens/allowlist"
	"pvelens/tools/show"
)

const replyAssistant reply = "assistant"

const agentVariable = "SSH_AUTH_SOCK"

// A clientEntry tells an MCP client how to start the server.
type clientEntry struct {
	Name    string            `json:"name,omitempty"`
	Command string            `json:"command"`
	Args    []string          `json:"args"`
	Env     map[string]string `json:"env,omitempty"`
}

// newClientEntry has full paths, because many clients start a server without the shell's variables.
func (m *monitorSetup) newClientEntry(ctx context.Context) (clientEntry, error) {
	s, err := m.service()
	if err != nil {
		return clientEntry{}, err
	}
	entry := clientEntry{Command: s.program, Args: []string{"serve"}, Env: map[string]string{}}
	if !m.selectsDefault() {
		entry.Args = s.withProfile("serve")
	}
	switch {
	case s.program == imageProgram: // only the host's shell knows where ~/.ssh is
		const run = "exec docker run --rm -i --network host --user %d:%d -v pvelens:/home " +
			"-v ~/.ssh:/home/.ssh:ro -v /etc/localtime:/etc/localtime:ro pvelens %s"
		return clientEntry{Command: "sh", Args: []string{"-c", fmt.Sprintf(run, os.Getuid(), os.Getgid(), shellLine(entry.Args))}}, nil
	case s.isTemporary():
		entry.Command = "pvelens"
		m.warn("A client cannot use the temporary program of go run. First run: go install ./cmd/pvelens")
	}
	for _, variable := range s.variables {
		if name, value, _ := strings.Cut(variable, "="); name == "PVELENS_HOME" || strings.HasPrefix(name, "XDG_") {
			entry.Env[name] = value
		}
	}
	hosts, err := m.hostsThatNeedTheAgent(ctx)
	if len(hosts) > 0 {
		entry.Env[agentVariable] = m.getenv(agentVariable)
		m.warn("A login fails without your SSH agent. If its socket changes, as it can after a reboot, correct " + agentVariable + " in the client.")
	}
	return entry, err
}

// addCommand completes a client's "mcp add". The name comes first, or Claude Code would take it for a variable.
func (e clientEntry) addCommand(words ...string) string {
	words = append(words, "pvelens")
	for _, name := range slices.Sorted(maps.Keys(e.Env)) {
		words = append(words, "--env", name+"="+e.Env[name])
	}
	return shellLine(slices.Concat(words, []string{"--", e.Command}, e.Args))
}

func (e clientEntry) asJSON() string {
	text, _ := json.Marshal(e) // strings always encode
	return string(text)
}

// showClients prints the last screen of a setup for an assistant.
func (m *monitorSetup) showClients(ctx context.Context) error {
	entry, err := m.newClientEntry(ctx)
	if err != nil {
		return err
	}
	s := m.narrowPage()
	m.describeAccess(s)
	s.WriteString("\n")
	s.say(0, s.Paint(show.Bold, `Add pvelens to your client on this computer, then ask "What runs in my homelab?"`))
	client := func(title string, lines ...string) {
		s.say(0, title+":")
		s.commandsToCopy(lines)
	}
	inShell, named := entry, entry
	inShell.Env, named.Name = maps.Clone(entry.Env), "pvelens"
	delete(inShell.Env, agentVariable) // Claude Code passes on that of the current session
	client("Claude Code", inShell.addCommand("claude", "mcp", "add", "--scope", "user"))
	client("Codex", entry.addCommand("codex", "mcp", "add"))
	client("VS Code", shellLine([]string{"code", "--add-mcp", named.asJSON()}))
	client("Claude Desktop (Settings > Developer) or Cursor (~/.cursor/mcp.json)",
		`{"mcpServers": {`, `  "pvelens": `+entry.asJSON(), "}}")
	return m.printLastScreen(s)
}

// describeAccess says what an assistant gets, and what pvelens cannot keep from it.
func (m *monitorSetup) describeAccess(s *page) {
	p := m.current
	if m.outcome.status != nil {
		s.line("Status:", show.Bold, m.outcome.status.Sentence)
	}
	logs := "Off. To allow them, set logs = true in the profile."
	if p.Logs.All {
		logs = "Allowed."
	} else if p.Logs.Any() {
		logs = "Allowed for " + strings.Join(p.Logs.Only, ", ") + "."
	}
	s.line("Logs:", show.Bold, logs)
	if p.Probe {
		s.line("Probes:", show.Bold, "Allowed.")
	} else if len(p.Nodes) > 0 {
		s.line("Probes:", show.Bold, "Off. To allow them, run: "+m.again("--probe"))
	}
	key := "pvelens only reads, but an assistant with its own shell can use your SSH key to change anything. " +
		"The gate (see `pvelens gate`) prevents that only if its key is the only one within the assistant's reach."
	if p.Become == string(allowlist.ViaGate) {
		key = "The gate lets this key only read. An assistant with its own shell can also use your other keys " +
			"and your SSH agent, so keep them out of its reach."
	}
	s.line("SSH key:", show.Yellow, key)
	s.lines("Note:", show.Yellow, m.outcome.warnings)
}
