package web_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"pvelens/tools/web"
)

// refreshUntil polls as the page does when its tab is shown again.
func (b *tab) refreshUntil(condition string) {
	b.t.Helper()
	b.await(`document.dispatchEvent(new Event("visibilitychange")) && ` + condition)
}

func TestAnOpenPageFollowsLiveChanges(t *testing.T) {
	b, m := newTab(t), newMonitored(t, 4)
	m.watch(time.Hour)
	b.resize(screen{390, 664, "light"})
	b.openLive(m, labWith(1, 8))
	b.expect(`one("h1").textContent`, "All 4 sites are up.")
	b.eval(`window.words = s => [...document.querySelectorAll(s)].map(e => e.textContent).join("|")`)

	// The reader has a panel open, and stays there whatever changes above.
	b.eval(`(window.chosen = button("guest5"), scrollBy(0, chosen.getBoundingClientRect().top - 150), window.was = chosen.getBoundingClientRect().top)`)
	b.click("chosen")
	after := func(headline string) {
		t.Helper()
		b.refreshUntil(fmt.Sprintf(`one("h1").textContent == %q && document.title.startsWith(%[1]q)`, headline))
		b.expect(`[one(":popover-open").ariaLabel, Math.abs(chosen.getBoundingClientRect().top - was) < 1.5, uncovered(chosen)]`, "guest5,true,true")
	}

	m.fail(1, "postgres is not running")
	m.watch(10 * time.Minute)
	after("app1.example.com is down.")
	b.expect(`[words(".site.down .name b"), words(".outage").split("because ")[1]]`, "app1.example.com,postgres is not running.")

	m.fail(3, "its disk is full")
	m.fail(2, "its disk is full")
	m.watch(10 * time.Minute)
	after("3 of 4 sites are down.")
	b.expect(`[1, 2, 3].every(n => words("#monitor .outage, #monitor .casualties a").includes("app" + n))`, "true")
	b.expect(`words(".site .state")`, "down|down|down|up")

	for site := range m.sites {
		m.recover(site)
	}
	m.watch(10 * time.Minute)
	after("All 4 sites are up.")
	b.expect(`[words("#monitor .outage, #monitor .casualties, .site.down, .diagnosis"), document.querySelectorAll(".incidents li").length]`, ",3")

	m.results <- nil
	m.door.Expire("")
	b.refreshUntil(`one("#report h2").textContent == "The latest scan failed."`)
	after("All 4 sites are up.")
	b.expect(`words("#report .lead").startsWith("no node answers|Showing the previous scan")`, "true")
	m.results <- labWith(1, 8)
	m.door.Expire("")
	b.refreshUntil(`one("#report h2").textContent == "1 problem needs attention today."`)
	after("All 4 sites are up.")

	m.clock.Add(3600)
	after("The monitor is not running.")
	b.expect(`[!!one(".stale"), !!one(".pulse"), words(".notice").includes("The states below are from then.")]`, "true,false,true")
	m.record()
	after("All 4 sites are up.")
	b.expect(`[!!one(".stale"), !!one(".pulse"), words(".notice")]`, "false,true,")

	m.isRevoked.Store(true)
	b.refreshUntil(`words("#offline")`)
	b.expect(`words("#offline").split(" This page")[0]`, "The server no longer accepts your token. Reload to enter another.")

	m.stop()
	b.refreshUntil(`words("#offline").startsWith("The server cannot be reached.")`)
	b.expect(`drawn().then(() => one(":popover-open").getBoundingClientRect().bottom <= one("#offline").getBoundingClientRect().top && uncovered(one("#offline")))`, "true")
}

// reloader returns the settings until their token is revoked.
func reloader(settings *web.Settings, isRevoked *atomic.Bool) func() (*web.Settings, error) {
	return func() (*web.Settings, error) {
		if isRevoked.Load() {
			return &web.Settings{}, nil
		}
		return settings, nil
	}
}
