package service

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// auditEvents returns the ids of all events that fit a filter. It reads pages of two events.
func (c *testCluster) auditEvents(filter string) []string {
	c.t.Helper()
	var ids []string
	for next := ""; ; {
		answer, refusal := c.ask("a", "audit.events", "", fmt.Sprintf(`{"limit":2,"after":%q%s}`, next, filter))
		var page api.AuditPage
		if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
			c.t.Fatalf("audit.events %s: %v, %v", filter, refusal, err)
		}
		for _, event := range page.Events {
			ids = append(ids, field(c.t, event, "id"))
		}
		if next = page.Next; next == "" {
			return ids
		}
	}
}

// With newest, audit.events answers the same events in reverse order, for every filter.
func TestAuditEventsCanBeginWithTheNewest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "user.create", "", `{"id":"ann"}`)
		id := c.must("a", "item.create", "", `{"name":"one",`+inAnHour+`}`)
		if _, err := c.ask("a", "item.create_many", "", `{"items":[{"name":"two",`+inAnHour+`},{"name":"three",`+inAnHour+`},{"name":"four",`+inAnHour+`}]}`); err != nil {
			t.Fatal(err)
		}
		shortPause()
		c.must("a", "item.update", "", fmt.Sprintf(`{"id":%q,"priority":1}`, id))
		if _, _, err := c.nodes["a"].Ask(t.Context(), "item.cancel", "ann", "", fmt.Appendf(nil, `{"id":%q}`, id)); err != nil {
			t.Fatal(err)
		}
		for filter, least := range map[string]int{
			"": 8, `,"entity":"item"`: 6, `,"actor":"ann"`: 1, fmt.Sprintf(`,"id":%q`, id): 3,
			`,"verbs":["updated"]`: 1, fmt.Sprintf(`,"id":%q,"verbs":["created","canceled"]`, id): 2,
			`,"since":"2000-01-01T00:00:00.001Z"`: 2, `,"until":"2000-01-01T00:00:00.001Z"`: 6,
		} {
			forward, back := c.auditEvents(filter), c.auditEvents(filter+`,"newest":true`)
			slices.Reverse(back)
			if !slices.Equal(forward, back) || len(forward) < least {
				t.Errorf("audit.events with %q answers %d events, want at least %d:\n%v\nwith newest, reversed:\n%v", filter, len(forward), least, forward, back)
			}
		}
		all, byUsers, byBelfry := len(c.auditEvents("")), len(c.auditEvents(`,"by_users":true`)), len(c.auditEvents(fmt.Sprintf(`,"actor":%q`, eventlog.System)))
		if byBelfry == 0 || byUsers != all-byBelfry {
			t.Errorf("of %d events, by_users answers %d, and %d are Belfry's own", all, byUsers, byBelfry)
		}
	})
}

func ids(events []api.Event) (all []string) {
	for _, e := range events {
		all = append(all, e.ID)
	}
	return all
}

// A caller that passes the place of any event gets exactly the next one, also within a commit and with a filter. The
// places that older releases gave lead on, too.
func TestAuditEventsGoOnAfterEachEvent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		for range 2 {
			if _, err := c.ask("a", "item.create_many", "", `{"items":[{"name":"one",`+inAnHour+`},{"name":"two",`+inAnHour+`},{"name":"three",`+inAnHour+`}]}`); err != nil {
				t.Fatal(err)
			}
		}
		read := func(after, filter string) (events []api.Event) {
			answer, refusal := c.ask("a", "audit.events", "", fmt.Sprintf(`{"limit":1000,"after":%q%s}`, after, filter))
			var page struct {
				Events []api.Event `json:"events"`
			}
			if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
				t.Fatalf("audit.events after %s: %v, %v", after, refusal, err)
			}
			return page.Events
		}
		size := map[uint64]int{} // the number of events of each commit
		for _, e := range read("", "") {
			size[e.Seq]++
		}
		for _, filter := range []string{"", `,"entity":"item"`} {
			for _, order := range []string{"", `,"newest":true`} {
				all, within := read("", filter+order), 0
				for n, e := range all {
					place, err := eventlog.ParsePlace(e.Place)
					if err != nil {
						t.Fatal(err)
					}
					old := fmt.Sprintf("%d.%d", place.Seq, place.Index)
					if order != "" {
						old = fmt.Sprintf("%d.%d", place.Seq, size[place.Seq]-1-place.Index) // counted from the end
					}
					if n+1 < len(all) && all[n+1].Seq == e.Seq {
						within++
					}
					for _, after := range []string{e.Place, old} {
						if got := read(after, filter+order); !slices.Equal(ids(got), ids(all[n+1:])) {
							t.Errorf("after %s, with %s, there are %v, want %v", after, filter+order, ids(got), ids(all[n+1:]))
						}
					}
				}
				if within < 4 {
					t.Errorf("%d places are within a commit, want at least 4", within)
				}
			}
		}
	})
}

// audit.events answers the current name of each record. It takes the names of deleted and ended records from the log.
func TestAuditEventsComeWithNames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		function := c.must("a", "function.get", "", `{"name":"hello"}`)
		deleted := c.must("a", "function.create", "", `{"name":"old","code":"pass"}`)
		c.must("a", "function.update", "", fmt.Sprintf(`{"id":%q,"name":"older"}`, deleted))
		c.must("a", "function.delete", "", fmt.Sprintf(`{"id":%q}`, deleted))
		item := c.must("a", "item.create", "", `{"name":"one",`+inAnHour+`}`)
		c.must("a", "item.cancel", "", fmt.Sprintf(`{"id":%q}`, item))
		trigger := c.must("a", "trigger.create", "", `{"name":"yearly","cron_schedule":"@yearly","function":"hello"}`)
		run := c.must("a", "trigger.run", "", fmt.Sprintf(`{"id":%q}`, trigger))
		c.must("a", "run.cancel", "", fmt.Sprintf(`{"id":%q}`, run))
		answer, refusal := c.ask("a", "audit.events", "", `{"names":true}`)
		var page api.AuditPage
		if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
			t.Fatal(refusal, err)
		}
		for id, name := range map[string]string{function: "hello", deleted: "older", item: "one", trigger: "yearly", run: "yearly"} {
			if page.Names[id] != name {
				t.Errorf("the name of %s is %q, want %q", id, page.Names[id], name)
			}
		}
	})
}

// A place beyond the end of the log means that the log was restored from an older backup. audit.events refuses it,
// because the caller would miss events. A lagging node still accepts a place that another node has given.
func TestAuditEventsRefuseAPlaceBeyondTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.start("b", memlog.Faults{BeforeDeliver: func(uint64) time.Duration { return 100 * time.Millisecond }})
		c.heartbeat()
		c.createFunction()
		for range 3 {
			c.must("a", "item.create", "", `{"name":"one",`+inAnHour+`}`)
			info, err := c.log.Info(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			last := info.LastSeq
			for _, place := range []string{fmt.Sprint(last), fmt.Sprint(last, ".0")} {
				if _, err := c.ask("b", "audit.events", "", fmt.Sprintf(`{"after":%q}`, place)); err != nil {
					t.Errorf("events after %s, the end of the log: %v", place, err)
				}
			}
			for _, place := range []string{fmt.Sprint(last + 1), fmt.Sprint(last+1, ".0")} {
				for _, node := range []string{"a", "b"} {
					answer, err := c.ask(node, "audit.events", "", fmt.Sprintf(`{"after":%q}`, place))
					if !api.Is(err, api.Invalid) || !strings.Contains(api.AsError(err).Message, "restored from a backup") {
						t.Errorf("events after %s, beyond the end %d: %s, error %v, want %s", place, last, answer, err, api.Invalid)
					}
				}
			}
		}
		if _, err := c.ask("a", "audit.events", "", `{"after":"5000","newest":true}`); err != nil {
			t.Errorf("the newest events before a place: %v", err)
		}
	})
}

// skewedLog is a log in which every third commit is of a node whose clock is behind.
type skewedLog struct{ eventlog.Log }

func (l skewedLog) Get(ctx context.Context, seq uint64) (eventlog.Message, error) {
	m, err := l.Log.Get(ctx, seq)
	events, wrong := eventlog.Decode(m.Body)
	if err != nil || wrong != nil || seq%3 != 0 {
		return m, err
	}
	body := string(m.Body)
	for n := range events {
		body = strings.ReplaceAll(body, events[n].Time.String(), (events[n].Time - 900).String())
	}
	m.Body = []byte(body)
	return m, nil
}

// The events of a time range are complete, although the clocks of nodes differ.
func TestAuditEventsOfATimeAreCompleteWithDifferentClocks(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		id := c.createFunction()
		for n := range 300 {
			c.must("a", "function.update", "", fmt.Sprintf(`{"id":%q,"description":"%d"}`, id, n))
			shortPause()
		}
		c.readFrom("a", skewedLog{c.nodes["a"].cfg.Log})
		events := func(filter string) (events []api.Event) {
			answer, refusal := c.ask("a", "audit.events", "", `{"limit":1000`+filter+`}`)
			var page struct{ Events []api.Event }
			if err := json.Unmarshal(answer, &page, json.MatchCaseInsensitiveNames(true)); refusal != nil || err != nil {
				t.Fatal(refusal, err)
			}
			return page.Events
		}
		all := events("")
		for _, border := range all[100:103] {
			var since, until []string
			for _, e := range all {
				if e.Time >= border.Time {
					since = append(since, e.ID)
				} else {
					until = append(until, e.ID)
				}
			}
			if got := ids(events(fmt.Sprintf(`,"since":%q`, border.Time))); !slices.Equal(got, since) {
				t.Errorf("since %v there are %d events, want %d", border.Time, len(got), len(since))
			}
			if got := ids(events(fmt.Sprintf(`,"until":%q`, border.Time))); !slices.Equal(got, until) {
				t.Errorf("until %v there are %d events, want %d", border.Time, len(got), len(until))
			}
		}
	})
}
