package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

func (c *testCluster) setHistory(body string) (answer api.HistoryLimits) {
	c.t.Helper()
	raw, err := c.ask("a", "history.set", "", body)
	if err != nil || json.Unmarshal(raw, &answer) != nil {
		c.t.Fatalf("history.set %s: %s, %v", body, raw, err)
	}
	return answer
}

// historyAt returns the history at a later time.
func (c *testCluster) historyAt(at time.Time) (h projection.History) {
	c.t.Helper()
	time.Sleep(time.Until(at))
	if err := c.leader.cfg.Scheduler.Read(c.t.Context(), func(s *projection.State) { h = *s.History() }); err != nil {
		c.t.Fatal(err)
	}
	return h
}

// growHistory stores 200 KB for each item.
func (c *testCluster) growHistory(items int) {
	for range items {
		c.must("a", "item.create", "", `{"name":"large","function":"hello","after":"100d","data":{"a":"`+strings.Repeat("x", 200_000)+`"}}`)
	}
}

func TestLimitsOfHistoryAreRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		for _, wrong := range []struct{ body, field, says string }{
			{`{}`, "keep", "a limit is missing"},
			{`{"keep":null,"dry_run":true}`, "keep", "a limit is missing"},
			{`{"keep":"59m"}`, "keep", "use at least 1h"},
			{`{"keep":"-5h","dry_run":true}`, "keep", "use at least 1h"},
			{`{"keep":"90"}`, "keep", "write it like"},
			{`{"keep":"-1d"}`, "keep", "write it like"},
			{`{"keep":90}`, "keep", "must be a string"},
			{`{"keep_bytes":"50"}`, "keep_bytes", "at least 1MiB"},
			{`{"keep_bytes":"50G"}`, "keep_bytes", "write it like"},
			{`{"keep":"90d","bytes":"1GB"}`, "bytes", "no field"},
		} {
			if _, err := c.ask("a", "history.set", "", wrong.body); !api.Is(err, api.Invalid) || api.FieldOf(err) != wrong.field || !strings.Contains(err.Error(), wrong.says) {
				t.Errorf("%s: got %v in %q, want %q in %s", wrong.body, err, api.FieldOf(err), wrong.says, wrong.field)
			}
		}
		for _, step := range []struct{ body, want string }{
			{`{"keep_bytes":"50 GB"}`, "0s 50000000000"},
			{`{"keep":"90 days"}`, "90d 50000000000"},
			{`{"keep":"1h","keep_bytes":"2TB","dry_run":true}`, "1h 2000000000000"},
			{`{"keep_bytes":"1.5TiB"}`, "90d 1649267441664"},
			{`{"keep":"0","keep_bytes":"0"}`, "0s 0"},
		} {
			if got := c.setHistory(step.body); fmt.Sprint(got.Keep.InDays(), " ", int64(got.KeepBytes)) != step.want {
				t.Errorf("%s: got %+v, want %s", step.body, got, step.want)
			}
		}
		c.must("a", "user.create", "", `{"id":"ann"}`)
		for verb, body := range map[string]string{"history.set": `{"keep":"90d","dry_run":true}`, "history.cut": `{}`} {
			if _, _, err := c.nodes["a"].Ask(t.Context(), verb, "ann", "", []byte(body)); !api.Is(err, api.Forbidden) {
				t.Errorf("%s of a user who is no superuser: got %v, want %s", verb, err, api.Forbidden)
			}
		}
	})
}

// The preview names the cut that the leader then makes, and its time.
func TestThePreviewOfHistoryComesTrue(t *testing.T) {
	setting.Long(t)
	for _, test := range []struct {
		name, before, limits string
		in                   time.Duration
		soon, all            bool
	}{
		{"an old log frees nothing for the time of keep", "", `"keep":"2h"`, 2 * time.Hour, false, true},
		{"an old log beyond keep_bytes loses all its history", "", `"keep_bytes":"1MiB"`, 10 * time.Minute, true, true},
		{"a shorter keep cuts at an old mark at once", `{"keep":"100h"}`, `"keep":"1h"`, 0, true, false},
		{"a shorter keep waits for a young mark", `{"keep":"100h"}`, `"keep":"5h"`, 2 * time.Hour, false, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a")
				defer c.stop()
				c.createFunction()
				c.growHistory(6)
				if test.before != "" {
					c.setHistory(test.before)
				}
				time.Sleep(3 * time.Hour)
				near := func(at eventlog.Time, want time.Time) bool { return at.Std().Sub(want).Abs() < time.Minute }

				dry, set := c.setHistory(`{"dry_run":true,`+test.limits+`}`), c.setHistory(`{`+test.limits+`}`)
				cut := dry.NextCut
				if cut == nil || set.NextCut == nil || !near(set.NextCut.Before, cut.Before.Std()) || dry.Unchanged {
					t.Fatalf("the preview is %+v, the answer %+v", dry, set)
				}
				if cut.Soon != test.soon || cut.All != test.all || !near(cut.At, time.Now().Add(test.in)) || cut.Bytes/100_000 != 12 {
					t.Errorf("the preview is %+v, want 1.2 MB in %v", *cut, test.in)
				}
				if !c.setHistory(`{"dry_run":true,` + test.limits + `}`).Unchanged {
					t.Error("the same limits count as a change")
				}
				if test.in > 0 && c.historyAt(cut.At.Std().Add(-time.Minute)).First.Seq != 0 {
					t.Error("history was cut before the time of the preview")
				}
				late := time.Minute + time.Duration(dry.Keep/20) // a seal must note the age first
				if first := c.historyAt(cut.At.Std().Add(late)).First; !near(first.Time, cut.Before.Std()) || first.Bytes/100_000 != 12 {
					t.Errorf("history begins at %+v, want as in %+v", first, *cut)
				}
			})
		})
	}
}

func TestThePreviewWarnsOfALimitThatIsExceededLater(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.growHistory(4)
		cut := c.setHistory(`{"keep_bytes":"1MiB"}`).NextCut
		if cut == nil || !cut.All || cut.Soon || cut.At != 0 || c.historyAt(time.Now().Add(time.Hour)).First.Seq != 0 {
			t.Fatalf("the next cut is %+v, want one of all history, without a time", cut)
		}
		c.growHistory(2)
		if first := c.historyAt(time.Now().Add(time.Minute)).First; first.Seq == 0 || first.Bytes/100_000 != cut.Bytes/100_000 {
			t.Errorf("history begins at %+v, want as in %+v", first, *cut)
		}
	})
}

func TestRulesTakeOnlyEventsOfHistoryThatTheyCanSee(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		for end, refusal := range map[string]string{
			"*.sealed": "", "*.cut": "", "*.limited": "", "*.erasure_requested": "", ">": "",
			"*.restated": "one of sealed, cut, limited, erasure_requested", "*.begun": "one of", "*.padded": "one of", "*.cleared": "one of",
			"sealed": "like belfry.feed.history.*.sealed", "day_1.sealed": "like belfry.feed.history.*.sealed",
		} {
			_, err := c.ask("a", "rule.create", "", `{"name":"`+end+`","subject":"belfry.feed.history.`+end+`","function":"hello"}`)
			if (err == nil) != (refusal == "") || err != nil && (!strings.Contains(err.Error(), refusal) || api.FieldOf(err) != "subject") {
				t.Errorf("%s: got %v, want %q", end, err, refusal)
			}
		}
	})
}
