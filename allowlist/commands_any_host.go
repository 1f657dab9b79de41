package allowlist

// Any host.
var anyHostCommands = []Form{
	{
		ID:      "probe",
		Why:     "Detection of login shell output",
		Reveals: "Nothing",
		Argv:    argv{"/bin/echo", "pvelens-probe"},

		Role: Both, Rights: Any, Effect: None,
		Limit: 5, Cap: 64 * kib, exits: zero,
		output: nothing,
	},
	{
		ID:      "lock-probe",
		Why:     "Gate detection: a gate always refuses this command",
		Reveals: "Nothing",
		Argv:    argv{"/bin/true", "lock-probe"},

		Role: Both, Rights: Any, Effect: None,
		Limit: 5, Cap: kib, exits: zero,
		output: nothing,
	},
	{
		ID:      "gate-version",
		Why:     "Gate version",
		Reveals: "The gate's version, access level and allowlist hashes",
		Argv:    argv{GatePath, "--version"},

		Role: Both, Rights: Any, Effect: None,
		Limit: 5, Cap: 64 * kib, exits: zero,
		output: report,
	},
}
