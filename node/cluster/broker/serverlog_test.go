package broker

import (
	"log/slog"
	"strings"
	"testing"
)

// Each line of the NATS server is logged in words that an operator understands, or dropped.
func TestLinesOfTheServerAreTranslated(t *testing.T) {
	for line, want := range map[string]string{
		`127.0.0.1:53344 - cid:48 - authentication error`:                                             "",
		`127.0.0.1:38438 - rid:58 - authentication error - User "a"`:                                  `msg="refused a connection to the cluster port: only nodes of this cluster may connect there" from=127.0.0.1:38438`,
		`127.0.0.1:53376 - cid:53 - Client parser ERROR, state=31, i=15: proto='"\r"...'`:             `msg="disconnected a NATS client: it does not speak the NATS protocol" from=127.0.0.1:53376`,
		`127.0.0.1:37206 - cid:9 - Publish Violation - Subject "belfry.events.x"`:                     `msg="refused a message: the NATS client may not publish on this subject" from=127.0.0.1:37206 subject=belfry.events.x`,
		`127.0.0.1:37206 - cid:9 - Subscription Violation - Subject "belfry.events.0", SID 0`:         `msg="refused a subscription: the NATS client may not read this subject" from=127.0.0.1:37206 subject=belfry.events.0`,
		`Filestore [S-R3F-5q9oJeFc] Critical write error: write /data/2.blk: no space left on device`: `msg="this node cannot write to its disk: make room, or check the disk" dir=/data error="no space left on device"`,
		`Error trying to connect to route (attempt 4): dial tcp 127.0.0.1:6223: connection refused`:   "",
		`JetStream cluster stream 'BELFRY > BELFRY_EVENTS' has NO quorum, stalled`:                    "",
		`JetStream has not established contact with a meta leader`:                                    "",
	} {
		var logged strings.Builder
		log := newServerLog(t.Context(), slog.New(slog.NewTextHandler(&logged, &slog.HandlerOptions{ReplaceAttr: func(_ []string, a slog.Attr) slog.Attr {
			if a.Key == slog.TimeKey || a.Key == slog.LevelKey {
				return slog.Attr{}
			}
			return a
		}})), "/data")
		if strings.HasPrefix(line, "JetStream") {
			log.Warnf("%s", line)
		} else {
			log.Errorf("%s", line)
		}
		if got := strings.TrimSpace(logged.String()); got != want {
			t.Errorf("%s\nis logged as %s\nwant %s", line, got, want)
		}
	}
}
