package model

import (
	"fmt"
	"slices"
	"strings"

	"pvelens/tools/show"
)

// How a step of a check-up ended.
const (
	OK   = "ok"
	Warn = "warn"
	Fail = "fail"
)

// A Step is one thing that was looked at, and what to do about it.
type Step struct {
	Name    string `json:"name"`
	Status  string `json:"status"`
	Message string `json:"message"`
	Hint    string `json:"hint,omitempty"`
}

// A Checkup is one host of a profile.
type Checkup struct {
	Name          string        `json:"name"`
	Role          string        `json:"role"`
	Node          string        `json:"node,omitempty"`
	HostName      string        `json:"hostname,omitempty"`
	User          string        `json:"user,omitempty"`
	Port          int           `json:"port,omitempty"`
	ProxyJump     []string      `json:"proxy_jump"`
	IdentityFiles []string      `json:"identity_files"`
	Resolver      string        `json:"resolver,omitempty"`
	Level         string        `json:"level,omitempty"`
	FormsWorking  int           `json:"forms_working"`
	FormsTotal    int           `json:"forms_total"`
	FormsUntested int           `json:"forms_untested,omitempty"` // no answer in time, which says nothing of them
	Steps         []Step        `json:"steps"`
	Missing       []MissingForm `json:"missing"`
}

// Add records a step, cleaned.
func (c *Checkup) Add(name, status, message, hint string) {
	c.Steps = append(c.Steps, Step{Name: name, Status: status, Message: show.CleanError(message), Hint: show.CleanError(hint)})
}

func (c *Checkup) OK() bool {
	return !slices.ContainsFunc(c.Steps, func(s Step) bool { return s.Status == Fail })
}

// Lost describes what is unavailable on the host, in one sentence per cause.
func (c *Checkup) Lost() (sentences []string) {
	const maxListed = 6
	var needs []string
	gives := map[string][]string{}
	for _, m := range c.Missing {
		needs = show.AppendOnce(needs, m.Needs)
		gives[m.Needs] = show.AppendOnce(gives[m.Needs], m.Gives)
	}
	for _, need := range needs {
		list := gives[need]
		if more := len(list) - maxListed; more > 0 {
			list = append(list[:maxListed], fmt.Sprintf("and %d more (see --json)", more))
		}
		if need == "root" && c.Role == "pve" { // too many commands to list
			list = []string{"backup archives, disk health, quorum details, the journal, usage history and everything inside guests"}
		}
		if need == "root" || need == "www-data" || strings.HasPrefix(need, "allow") {
			need = "needs " + need
		}
		sentences = append(sentences, fmt.Sprintf("Unavailable (%s): %s.", need, strings.Join(list, "; ")))
	}
	return sentences
}

// Access is what pvelens may do on one host with the rights at hand. Level is
// root, sudo, gate, www-data (files of the cluster, no root), any (neither) or
// none (no connection). Missing lists the forms that do not work for want of
// rights.
type Access struct {
	Node           string        `json:"node,omitempty"`
	Cluster        string        `json:"cluster,omitempty"`
	SSHDestination string        `json:"ssh_destination"`
	Role           string        `json:"role"`
	Level          string        `json:"level"`
	FormsWorking   int           `json:"forms_working"`
	FormsTotal     int           `json:"forms_total"`
	Missing        []MissingForm `json:"missing"`
}

// A MissingForm is a form that does not work, what it needs, and what it would
// tell.
type MissingForm struct {
	Form  string `json:"form"`
	Needs string `json:"needs"`
	Gives string `json:"gives"`
}
