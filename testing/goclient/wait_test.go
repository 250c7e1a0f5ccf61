package goclient

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

func TestWaitItemRepeatsItsRequestUntilTheItemHasEnded(t *testing.T) {
	inBubble(t, func(n int, _ *nats.Msg) *nats.Msg {
		if n < 12 {
			return success(`{"id":"sci_1","status":"Processing"}`)
		}
		return success(`{"id":"sci_1","status":"Completed","result":42}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		item, err := c.WaitItem(t.Context(), "sci_1")
		if err != nil || item.Status != api.Completed || string(item.Result) != "42" {
			t.Fatalf("got the item %+v, %v, want the completed one", item, err)
		}
		for _, request := range b.requests() {
			if want := `{"id":"sci_1","wait":"10s"}`; string(request.Data) != want {
				t.Errorf("the request is %s, want %s", request.Data, want)
			}
		}
	})
}

func TestWaitItemGoesOnAfterAnOutage(t *testing.T) {
	inBubble(t, func(n int, _ *nats.Msg) *nats.Msg {
		if n < 20 {
			return failure("unavailable", "503", `{"error":{"code":"unavailable","message":"no leader"}}`)
		}
		return success(`{"id":"sci_1","status":"Failed"}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		if item, err := c.WaitItem(t.Context(), "sci_1"); err != nil || item.Status != api.Failed {
			t.Errorf("got the item %+v, %v, want the failed one", item, err)
		}
	})
}

func TestWaitItemReturnsARejection(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg {
		return failure("not_found", "404", `{"error":{"code":"not_found","message":"there is no item"}}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		_, err := c.WaitItem(t.Context(), "sci_1")
		if got := refusal(t, err); got.Code != api.NotFound {
			t.Errorf("error %+v, want %s", got, api.NotFound)
		}
	})
}

func TestWaitItemReturnsTheOpenItemAtItsDeadline(t *testing.T) {
	inBubble(t, func(int, *nats.Msg) *nats.Msg { return success(`{"id":"sci_1","status":"Queued"}`) }, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		item, err := c.WaitItem(ctx, "sci_1")
		if item.Status != api.Queued || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got the item %+v, error %v, want the queued one and %v", item, err, context.DeadlineExceeded)
		}
	})
}

// growingLog answers audit.events from a log with four events, which gets another one before each further request. A
// page has two events.
func growingLog(n int, msg *nats.Msg) *nats.Msg {
	after := 0
	if _, cursor, found := strings.Cut(string(msg.Data), `"after":"`); found {
		_, _ = fmt.Sscanf(cursor, "%d", &after)
	}
	last := n + 4
	var events []string
	for seq := after + 1; seq <= last && len(events) < 2; seq++ {
		events = append(events, fmt.Sprintf(`{"id":"e%d","seq":%d}`, seq, seq))
	}
	next := ""
	if end := after + len(events); end < last {
		next = fmt.Sprint(end)
	}
	return success(fmt.Sprintf(`{"events":[%s],"next":%q}`, strings.Join(events, ","), next))
}

func TestFollowAuditReturnsEachEventOnceInOrder(t *testing.T) {
	inBubble(t, growingLog, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		var got, want []string
		enough := errors.New("enough")
		err := c.FollowAudit(t.Context(), api.AuditEvents{Entity: "item"}, func(event jsontext.Value) error {
			got = append(got, string(event))
			want = append(want, fmt.Sprintf(`{"id":"e%d","seq":%d}`, len(got), len(got)))
			if len(got) == 20 {
				return enough
			}
			return nil
		})
		if !errors.Is(err, enough) {
			t.Fatal(err)
		}
		if !slices.Equal(got, want) {
			t.Errorf("the events are %v, want %v", got, want)
		}
	})
}

func TestFollowAuditWaitsUnlessTheNodeIsTooOld(t *testing.T) {
	for _, isOld := range []bool{false, true} {
		inBubble(t, func(n int, m *nats.Msg) *nats.Msg {
			waits := strings.Contains(string(m.Data), `"wait"`)
			switch {
			case isOld && waits:
				return failure("invalid", "400", `{"error":{"code":"invalid","field":"wait","message":"there is no field \"wait\" here"}}`)
			case n > 3:
				return success(`{"events":[{"seq":8}],"next":"8"}`)
			case waits:
				return success(`{"events":[],"next":"7"}`)
			}
			return success(`{"events":[],"next":""}`)
		}, func(t *testing.T, b *belfry) {
			c := b.client()
			defer c.Close()

			begun := time.Now()
			enough := errors.New("enough")
			err := c.FollowAudit(t.Context(), api.AuditEvents{}, func(jsontext.Value) error { return enough })
			if polled := time.Since(begun) > 0; !errors.Is(err, enough) || polled != isOld {
				t.Errorf("an old node: %t: got %v, and polls: %t", isOld, err, polled)
			}
		})
	}
}

func TestFollowAuditEndsWithItsContextOrARejection(t *testing.T) {
	inBubble(t, func(n int, _ *nats.Msg) *nats.Msg {
		if n < 10 {
			return success(`{"events":[],"next":""}`)
		}
		return failure("forbidden", "403", `{"error":{"code":"forbidden","message":"superusers only"}}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		none := func(jsontext.Value) error { return errors.New("there is no event") }
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := c.FollowAudit(ctx, api.AuditEvents{}, none); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("error %v, want %v", err, context.DeadlineExceeded)
		}
		err := c.FollowAudit(t.Context(), api.AuditEvents{}, none)
		if got := refusal(t, err); got.Code != api.Forbidden {
			t.Errorf("error %+v, want %s", got, api.Forbidden)
		}
	})
}

// Each request of FollowRun continues where the last answer has ended, also after an outage. No line is repeated.
func TestFollowRunContinuesAfterTheLastLine(t *testing.T) {
	inBubble(t, func(n int, _ *nats.Msg) *nats.Msg {
		switch {
		case n == 3: // an outage
			return failure("unavailable", "503", `{"error":{"code":"unavailable","message":"no leader"}}`)
		case n < 6:
			return success(fmt.Sprintf(`{"lines":[{"time":"2026-11-24T12:00:00.000Z","stream":"stdout","text":"%d"}],"next":"1.%d.0"}`, n, n))
		}
		return success(`{"lines":[],"ended":true}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		var got []string
		err := c.FollowRun(t.Context(), api.RunLogsInput{ID: "run_1"}, func(logs api.RunLogs) error {
			for _, l := range logs.Lines {
				got = append(got, l.Text)
			}
			return nil
		})
		if want := []string{"0", "1", "2", "4", "5"}; err != nil || !slices.Equal(got, want) {
			t.Errorf("the lines are %v, %v, want %v", got, err, want)
		}
		sent := b.requests()
		if first, last := string(sent[0].Data), string(sent[6].Data); len(sent) != 7 ||
			first != `{"id":"run_1","wait":"10s"}` || last != `{"id":"run_1","after":"1.5.0","wait":"10s"}` {
			t.Errorf("%d requests were sent, the first %s, the last %s, want 7, the last with a place", len(sent), first, last)
		}
	})
}

func TestFollowRunEndsWithItsContextOrAnError(t *testing.T) {
	enough := errors.New("enough")
	inBubble(t, func(n int, _ *nats.Msg) *nats.Msg {
		if n > 1 {
			return failure("not_found", "404", `{"error":{"code":"not_found","message":"there is no run"}}`)
		}
		return success(`{"lines":[],"next":"1.0.0"}`)
	}, func(t *testing.T, b *belfry) {
		c := b.client()
		defer c.Close()
		if err := c.FollowRun(t.Context(), api.RunLogsInput{ID: "run_1"}, func(api.RunLogs) error { return enough }); !errors.Is(err, enough) {
			t.Errorf("error %v, want that of the callback, %v", err, enough)
		}
		ctx, cancel := context.WithCancelCause(t.Context())
		if err := c.FollowRun(ctx, api.RunLogsInput{ID: "run_1"}, func(api.RunLogs) error { cancel(enough); return nil }); !errors.Is(err, enough) {
			t.Errorf("error %v, want the cause of the context, %v", err, enough)
		}
		err := c.FollowRun(t.Context(), api.RunLogsInput{ID: "run_1"}, func(api.RunLogs) error { return nil })
		if got := refusal(t, err); got.Code != api.NotFound {
			t.Errorf("error %+v, want %s", got, api.NotFound)
		}
	})
}
