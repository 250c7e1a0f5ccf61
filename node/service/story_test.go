package service

import (
	"bytes"
	"encoding/json/v2"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// story is a list of requests with the answers that they must get. Each line is
//
//	[user:]verb[#request id] body => answer
//	wait duration
//
// The answer is an error's code and field, or JSON with some fields of the real one. There, null stands for an absent field,
// "abc…" for a text that begins so, and "$name" for an id: its first use defines it, also for later bodies.
// An answer that begins with = must come without a change of the log, like each error.
type story string

// tell tells each story to a new cluster, which has the function hello and the user bob.
func tell(t *testing.T, stories map[string]story) {
	for name, lines := range stories {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newTestCluster(t, "a", "b")
				defer c.stop()
				c.createFunction()
				c.must("a", "user.create", "", `{"id":"bob"}`)
				ids := storyIDs{}
				for line := range strings.Lines(strings.TrimSpace(string(lines))) {
					c.tellLine(strings.TrimSpace(line), ids)
				}
				c.checkStates("a", "b")
				c.checkLog()
			})
		})
	}
}

func (c *testCluster) tellLine(line string, ids storyIDs) {
	c.t.Helper()
	request, want, _ := strings.Cut(line, " => ")
	verb, body, _ := strings.Cut(request, " ")
	if verb == "wait" {
		pause, _ := time.ParseDuration(body)
		time.Sleep(pause)
		c.heartbeat()
		return
	}
	user := api.Admin
	if other, rest, named := strings.Cut(verb, ":"); named {
		user, verb = other, rest
	}
	verb, requestID, _ := strings.Cut(verb, "#")
	for name, id := range ids {
		body = strings.ReplaceAll(body, `"`+name+`"`, `"`+id+`"`)
	}
	before, _ := c.log.Info(c.t.Context())
	answer, _, err := c.nodes["a"].Ask(c.t.Context(), verb, user, requestID, []byte(body))
	after, _ := c.log.Info(c.t.Context())
	want, unchanged := strings.CutPrefix(want, "=")
	if (unchanged || err != nil) && after.LastSeq != before.LastSeq {
		c.t.Errorf("%.300s\nhas stored something", line)
	}
	if refusal := api.AsError(err); refusal != nil {
		if got := strings.TrimSpace(fmt.Sprint(refusal.Code, " ", refusal.Field)); got != want || strings.Contains(refusal.Message, "\n") {
			c.t.Errorf("%.300s\ngot the error %s: %s", line, got, refusal.Message)
		}
		return
	}
	var got, wanted any
	_ = json.Unmarshal(answer, &got)
	if want != "" && (json.Unmarshal([]byte(want), &wanted) != nil || !ids.fits(got, wanted)) {
		c.t.Errorf("%.300s\ngot %.1500s", line, answer)
	}
}

// storyIDs are the ids that a story has defined, by their names.
type storyIDs map[string]string

func (ids storyIDs) fits(got, want any) bool {
	switch want := want.(type) {
	case map[string]any:
		object, fits := got.(map[string]any)
		for name, value := range want {
			fits = fits && ids.fits(object[name], value)
		}
		return fits
	case []any:
		list, fits := got.([]any)
		fits = fits && len(list) == len(want)
		for n := range want {
			fits = fits && ids.fits(list[n], want[n])
		}
		return fits
	case string:
		text, _ := got.(string)
		if start, open := strings.CutSuffix(want, "…"); open {
			return strings.HasPrefix(text, start)
		}
		if strings.HasPrefix(want, "$") {
			if ids[want] == "" {
				ids[want] = text
			}
			return text != "" && ids[want] == text
		}
	}
	return reflect.DeepEqual(got, want)
}

// checkStates fails the test unless two nodes have the same definitions, triggers and jobs.
func (c *testCluster) checkStates(one, other string) {
	c.t.Helper()
	// After its last answer the leader may decide more, such as the step of an automation. Its state is ahead until that is stored.
	shortPause()
	of := func(node string) map[string]any {
		all, sched := map[string]any{}, c.nodes[node].cfg.Scheduler
		err := sched.Query(c.t.Context(), func(v *projection.Snapshot) error {
			for _, order := range []projection.Order{projection.ItemsByCreation, projection.RunsByStart} {
				for e := range v.Scan(projection.Range{Order: order}) {
					all[e.ID] = v.Job(e.ID)
				}
			}
			return sched.Look(func(st *projection.State) {
				for _, kind := range eventlog.Kinds() {
					for _, r := range st.Records(kind.Entity) {
						all[r.Header().ID] = record.Of(r, projection.Queued, st)
					}
				}
				st.Triggers(func(t *projection.Trigger) bool {
					all[t.ID] = record.Of(t, projection.Queued, st)
					return true
				})
			})
		})
		if err != nil {
			c.t.Fatal(err)
		}
		return all
	}
	want, _ := encode(of(one))
	if got, err := encode(of(other)); err != nil || !bytes.Equal(got, want) {
		c.t.Errorf("the states differ, %v:\n%s\n%s", err, want, got)
	}
}
