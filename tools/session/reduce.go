package session

import (
	"encoding/json"

	"pvelens/allowlist"
	"pvelens/tools/parse"
	"pvelens/tools/parse/netfilter"
)

// reducedOutput drops the comments of iptables rules, which may hold secrets and which iptables
// cannot leave out. It runs before a parser or a recording sees them.
func reducedOutput(c allowlist.Command, stdout []byte) []byte {
	switch effect := c.Form().Effect; {
	case !effect.Has(allowlist.Netfilter):
		return stdout
	case effect.Has(allowlist.Agent):
		return reducedAgentReply(stdout, netfilter.Reduce)
	case effect.Has(allowlist.Enters):
		return netfilter.Reduce(stdout)
	}
	return parse.ReduceFilterRules(stdout)
}

// reducedAgentReply is empty for a reply that cannot be decoded.
func reducedAgentReply(stdout []byte, reduce func([]byte) []byte) []byte {
	var fields map[string]json.RawMessage
	if json.Unmarshal(stdout, &fields) != nil {
		return nil
	}
	if raw, found := fields["out-data"]; found {
		var text string
		if json.Unmarshal(raw, &text) != nil {
			return nil
		}
		fields["out-data"], _ = json.Marshal(string(reduce([]byte(text)))) // strings always encode
	}
	reduced, _ := json.Marshal(fields) // it has just been decoded
	return reduced
}
