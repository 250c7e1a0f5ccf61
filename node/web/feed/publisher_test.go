package feed_test

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/node/web/feed"
)

// events returns the events in commit.
func events() []eventlog.Event {
	return []eventlog.Event{
		{Entity: eventlog.EntityItem, Subject: "sci_a", Data: &eventlog.Completed{}},
		{Entity: eventlog.EntityTrigger, Subject: "sts_b", Data: &eventlog.TriggerFired{}},
	}
}

func unchanged(_ context.Context, _ uint64, events []query.Event) ([]query.Event, error) {
	return events, nil
}

// commit is the JSON of events.
const commit = `[{"type":"belfry.item.completed","subject":"sci_a","entity":"item"},{"type":"belfry.trigger.fired","subject":"sts_b","entity":"trigger"}]`

// The publisher publishes each event on a subject of its own, if that has a subscriber.
func TestEachEventIsPublishedOnItsSubject(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got []string
		p := feed.NewPublisher(feed.PublisherConfig{
			Deliver: func(ctx context.Context, seq uint64, events []query.Event) ([]query.Event, error) {
				if len(events) != 1 {
					t.Errorf("%d events are looked up, want only the one with a subscriber", len(events))
				}
				return unchanged(ctx, seq, events)
			},
			Prefix: "night", Logger: slog.New(slog.DiscardHandler),
			Publish: func(subject string, body []byte) error {
				got = append(got, fmt.Sprintf("%s %s", subject, body))
				return nil
			},
			HasListener: func(subject string) bool { return strings.Contains(subject, "trigger") },
		})
		p.Start()
		defer p.Stop()
		p.Offer(7, events(), []byte(commit))
		synctest.Wait()
		if want := `night.feed.trigger.sts_b.fired {"type":"belfry.trigger.fired","subject":"sts_b","entity":"trigger","seq":7,"place":"7.00001"}`; len(got) != 1 || got[0] != want {
			t.Errorf("%q was published, want only %q", got, want)
		}
	})
}

func TestAFullQueueDropsCommitsWithoutBlocking(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // fails if Offer blocks
		published := 0
		p := feed.NewPublisher(feed.PublisherConfig{
			Logger:  slog.New(slog.DiscardHandler),
			Deliver: unchanged,
			Publish: func(string, []byte) error { published++; return nil },
		})
		const offered = 10_000
		for seq := range uint64(offered) {
			p.Offer(seq, events(), []byte(commit))
		}
		p.Start()
		defer p.Stop()
		synctest.Wait()
		if published == 0 || published >= 2*offered {
			t.Errorf("%d events were published, want some but not all %d", published, 2*offered)
		}
	})
}
