package transport

import (
	"bytes"
	"strings"
	"sync/atomic"
	"testing"

	"pvelens/allowlist"
)

func TestLogsNeedAccessAndKeepStandardError(t *testing.T) {
	logs := command(t, allowlist.ByID("lxc-docker-logs").Words("101", strings.Repeat("a", 64))...)
	var size atomic.Int64
	s := newServer(t)
	s.run = func(c *call) {
		if isProbe(c) {
			answer(c)
			return
		}
		c.Stderr().Write(bytes.Repeat([]byte("x"), int(size.Load())))
		c.exit(0)
	}
	s.start()
	p, host := newPool(t), s.hostOf("pve1")
	if _, err := p.Run(t.Context(), host, logs); codeOf(err) != Refused {
		t.Fatalf("without log access: %v", err)
	}

	host.Logs = true
	limit := logs.Form().Cap
	for _, printed := range []int{2 * maxStderr, limit + 1} {
		size.Store(int64(printed))
		res, err := p.Run(t.Context(), host, logs)
		if err != nil || len(res.Stderr) != min(printed, limit) || res.Truncated != (printed > limit) {
			t.Errorf("%d bytes printed: got %d, truncated %v, %v", printed, len(res.Stderr), res.Truncated, err)
		}
	}
}
