package service

import (
	"encoding/json/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/testing/setting"
)

// complete reports an attempt that loads for a time, and then runs for another.
func (r *byHand) complete(cold *wire.ColdStart, loads, runs time.Duration) {
	r.t.Helper()
	r.claim()
	time.Sleep(loads)
	r.claimed = time.Now()
	time.Sleep(runs)
	r.end(scheduler.Reported(wire.Outcome{Kind: wire.Completed, ColdStart: cold}))
}

func (r *byHand) addViewer() {
	r.must("a", "user.create", "", `{"id":"vera","name":"Vera"}`)
	r.must("a", "user.set_role", "", `{"id":"vera","role":"viewer"}`)
}

// getAsViewer reads a record at the follower.
func getAsViewer[R any](r *byHand, verb, id string) (record R) {
	r.t.Helper()
	answer, _, err := r.nodes["b"].Ask(r.t.Context(), verb, "vera", "", []byte(`{"id":"`+id+`"}`))
	if err != nil || json.Unmarshal(answer, &record) != nil {
		r.t.Fatalf("%s: %s, %v", verb, answer, err)
	}
	return record
}

func TestARunShowsItsColdStartWithinBounds(t *testing.T) {
	for name, c := range map[string]struct {
		reported wire.ColdStart
		reason   string
		loadMS   int64
		words    string
	}{
		"a known reason":               {wire.ColdStart{Reason: wire.ColdUser, LoadMS: 300}, "user", 300, "other users"},
		"a reason of a later release":  {wire.ColdStart{Reason: "new_moon", LoadMS: 300}, "new_moon", 300, "does not know"},
		"a long reason, and long load": {wire.ColdStart{Reason: wire.ColdReason(strings.Repeat("x", 1<<20)), LoadMS: 1 << 62}, "unknown", 400, "does not know"},
		"an escape, and negative load": {wire.ColdStart{Reason: "\x1b[2J", LoadMS: -1}, "unknown", 0, "does not know"},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.addViewer()
				r.complete(&c.reported, 300*time.Millisecond, 100*time.Millisecond)

				got := getAsViewer[api.Run](r, "run.get", r.id).ColdStart
				if got == nil || got.Reason != c.reason || got.LoadMS != c.loadMS || !strings.Contains(got.Words, c.words) {
					r.t.Errorf("got %+v, want %s, %d ms and %q", got, c.reason, c.loadMS, c.words)
				}
			})
		})
	}
}

func TestASettingIsSuggestedWhenItWouldSaveMostTime(t *testing.T) {
	setting.Long(t)
	cold := func(runs int, reason wire.ColdReason, loadMS int64) []*wire.ColdStart {
		return slices.Repeat([]*wire.ColdStart{{Reason: reason, LoadMS: loadMS}}, runs)
	}
	warm := make([]*wire.ColdStart, 20)

	for name, c := range map[string]struct {
		starts []*wire.ColdStart
		runMS  int
		update string
		want   string
	}{
		"many users":             {starts: cold(3, wire.ColdUser, 300), runMS: 100, want: "75% of the time of its last 3 runs"},
		"evictions of late":      {starts: slices.Concat(warm, cold(5, wire.ColdEvicted, 160)), runMS: 10, want: "80% of the time of its last 20 runs"},
		"no run":                 {},
		"the first run":          {starts: cold(1, wire.ColdFirst, 300)},
		"two cold starts":        {starts: cold(2, wire.ColdUser, 300)},
		"failures":               {starts: cold(5, wire.ColdFailure, 300), want: "set keep_worker = true"},
		"setups when shared":     {starts: cold(5, wire.ColdSetup, 300), update: `"isolation":"shared"`, want: "set keep_worker = true"},
		"failures when kept":     {starts: cold(5, wire.ColdFailure, 300), update: `"keep_worker":true`},
		"long runs":              {starts: cold(3, wire.ColdUser, 300), runMS: 400},
		"quick loads":            {starts: cold(5, wire.ColdUser, 5)},
		"warm since then":        {starts: slices.Concat(cold(5, wire.ColdUser, 300), warm)},
		"other code since then":  {starts: cold(3, wire.ColdUser, 300), update: `"code":"def execute(current_user): return 2"`},
		"a choice of isolations": {starts: cold(3, wire.ColdUser, 300), update: `"isolation":"fresh"`},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.addViewer()
				for _, start := range c.starts {
					next := &byHand{testCluster: r.testCluster, id: r.must("a", "function.run", "", `{"id":"hello"}`)}
					next.complete(start, 300*time.Millisecond, time.Duration(c.runMS)*time.Millisecond)
				}
				if c.update != "" {
					r.must("a", "function.update", "", `{"id":"hello",`+c.update+`}`)
				}

				got := getAsViewer[api.Function](r, "function.get", "hello").Advice
				if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
					r.t.Errorf("the advice is %q, want %q", got, c.want)
				}
			})
		})
	}
}
