//go:build ci

package toolkit_test

import (
	"testing"

	"pvelens/tools/tests/harness"
)

func TestMain(m *testing.M) { harness.Main(m) }
