package vm

import (
	"cmp"
	"errors"

	"pvelens/tools/parse"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

// An agentFailure is a failed request to a VM's guest agent, with its classified cause.
type agentFailure struct {
	error
	trouble parse.Trouble
}

func (f agentFailure) Unwrap() error { return f.error }

// AgentTroubleOf returns why a guest agent request failed, or parse.NoTrouble if err did
// not come from a guest agent.
func AgentTroubleOf(err error) parse.Trouble {
	var failure agentFailure
	if errors.As(err, &failure) {
		return failure.trouble
	}
	return parse.NoTrouble
}

var agentMessages = map[parse.Trouble]string{
	parse.AgentSilent:      "the guest agent is enabled but not responding",
	parse.AgentOff:         "the VM has not been restarted since its guest agent was enabled",
	parse.AgentTimedOut:    "the guest agent timed out",
	parse.AgentBlocked:     "the guest agent is configured to refuse this request",
	parse.AgentUnsupported: "the guest agent does not support this request",
	parse.AgentFrozen:      "the VM's filesystems are frozen for a backup or snapshot",
	parse.GuestStopped:     "the VM is not running",
	parse.GuestMissing:     "the VM is no longer on this node; it may have just migrated",
}

// agentError describes a failed guest agent request.
func agentError(trouble parse.Trouble) error {
	message := cmp.Or(agentMessages[trouble], "the guest agent returned an unrecognised error")
	return agentFailure{session.Errorf(show.Unsupported, "%s", message), trouble}
}
