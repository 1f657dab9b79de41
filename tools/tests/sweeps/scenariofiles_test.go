package sweeps

import (
	"io/fs"
	"testing"

	"pvelens/fixtures/scenarios"
	"pvelens/tools/session"
)

// rightAnswers returns the questions to a cluster and their right answers: a question a
// line, as "tool {arguments}", and below it, indented by a tab, jq conditions
// that its answer must fulfil.
func rightAnswers(t testing.TB, name string) string {
	t.Helper()
	text, err := fs.ReadFile(scenarios.Open(name+".txtar"), "right")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// useRegistries permits look-ups if a scenario has the entry registries, which then answers them.
func useRegistries(t testing.TB, env *session.Env, name string) {
	t.Helper()
	backend, err := env.Open("")
	if err != nil {
		t.Fatal(err)
	}
	if script, err := fs.ReadFile(scenarios.Open(name+".txtar"), "registries"); err == nil {
		backend.Registries, backend.Profile.Registries = string(script), true
	}
}
