package recording

import (
	"regexp"
	"strings"
	"testing"
)

func TestGroupedNumbersInNamesAreReplaced(t *testing.T) {
	shape := func(s string) string { return regexp.MustCompile(`\d`).ReplaceAllString(s, "0") }
	for _, number := range []string{
		"+49-171-5550123", "+1-202-555-0123", "202.555.0123", "(030)555-0123", "+49 171 5550123", "078-05-1120",
		"1984-03-17", "17.03.1984", "17-03-84", "4111-1111-1111-1111", "52.5200_13.4050", "40.7128,-74.0060",
	} {
		for _, before := range []string{"/data/", "/data/x_", "/data/x-", "name: x."} {
			text := before + number + "/" + number
			got := Renamer("a key")(text)
			if shape(got) != shape(text) {
				t.Errorf("%s became %s, which has another shape", text, got)
			}
			for _, group := range regexp.MustCompile(`\d{4,}|\d+\D\d+`).FindAllString(number, -1) {
				if strings.Contains(got, group) {
					t.Errorf("%s became %s, which keeps %s", text, got, group)
				}
			}
		}
	}
	if got := Renamer("a key")("/data/x0171-5550123"); strings.Contains(got, "5550123") {
		t.Errorf("a number that touches a word survives: %s", got)
	}
}

func TestANumberIsReplacedAlikeInEveryEncoding(t *testing.T) {
	rename := Renamer("a key")
	if plain, escaped := rename("/+49 171 5550123"), rename(`/+49\040171\0405550123`); plain != strings.ReplaceAll(escaped, `\040`, " ") {
		t.Errorf("%s differs from %s", plain, escaped)
	}
}

func TestTimesAndVersionsInNamesAreKept(t *testing.T) {
	for _, text := range []string{
		"/dump/vzdump-lxc-101-2019_11_12-06_20_01.tar.zst", "ct/101/2026-11-28T03:00:00Z", "daily-2026-11-28-0325", "/backup/2026-11-28",
		"daily-261128-0325", "__replicate_101-0_1795979692__", "/lib/modules/5.15.158-2-pve", "driver-535.183.01", "/dkms/6.0.3.1221/", "vmbr100.1000",
		"vm-100100-disk-0", "/sys/bus/usb/devices/1-1.2.3", "/sys/devices/0000:00:1f.2", "/dev/sda1 1000 200", "load/0.52,1.10",
	} {

		if got := Renamer("a key")(text); letters.ReplaceAllString(got, "") != letters.ReplaceAllString(text, "") {
			t.Errorf("%s became %s", text, got)
		}
	}
}
