package show

import "testing"

func TestMaskTellsNamesFromOptions(t *testing.T) {
	for _, text := range []string{
		"package base-passwd went from 3.6.1 to 3.6.7", "package base-passwd 3.6.7 was installed", "refresh-token was started or restarted",
	} {
		if got := Mask(text); got != text {
			t.Errorf("got %q, want %q", got, text)
		}
	}
	for _, text := range []string{"app --db-passwd 3.6.7", "app -passwd was", "db-passwd hunter2", "db-passwd 1.5hunter"} {
		if Mask(text) == text {
			t.Errorf("%q is not masked", text)
		}
	}
}
