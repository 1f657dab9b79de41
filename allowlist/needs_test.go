package allowlist_test

import (
	"testing"

	"pvelens/allowlist"
	"pvelens/fixtures/testdata/testbed"
)

func init() {
	allowlist.NeedProgram = testbed.Program
	allowlist.NeedGNU = func(t testing.TB) { testbed.Needs(t, testbed.GNU) }
	allowlist.QuickOneIn = testbed.QuickOneIn
}
