package allowlist

import "testing"

// The tests inside this package cannot import testbed, which imports it. needs_test.go sets these for them.
var (
	NeedProgram func(t testing.TB, name string) (path string)
	NeedGNU     func(t testing.TB)
	QuickOneIn  func(t testing.TB, n uint32)
)
