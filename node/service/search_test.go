package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/query"
)

// attemptOutput has one stored and one live line for each attempt of the executor x1.
type attemptOutput struct {
	query.Output
	beforeRead func(context.Context) error // optional
	unfinished bool
}

func (o attemptOutput) Read(ctx context.Context, of query.Printed, at query.OutputPlace, take func(wire.LogLine) bool) (query.OutputPlace, bool, error) {
	if o.beforeRead != nil {
		if err := o.beforeRead(ctx); err != nil {
			return at, false, err
		}
	}

	accepted := of.Executor == "x1" && take(wire.LogLine{Text: fmt.Sprint("stored ", of.Attempt)})
	return at, accepted && !o.unfinished, nil
}

func (o attemptOutput) ReadLive(_ context.Context, of query.Printed) ([]wire.LogLine, uint64, error) {
	if of.Incarnation == "" { // it names the process that holds the line
		return nil, 0, nil
	}
	return []wire.LogLine{{Text: fmt.Sprint("live ", of.Attempt)}}, 1, nil
}

func (r *byHand) useOutput(output attemptOutput) {
	for name, node := range r.nodes {
		node.cfg.Output = output
		r.readFrom(name, node.cfg.Log)
	}
}

func (r *byHand) wantMatch(text, match string) {
	r.t.Helper()
	r.tell(fmt.Sprintf(`run.search {"text":%q} => {"records":[{"match":%s}]}`, text, match))
}

func TestASearchSaysWhereTheTextIs(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.id = r.must("a", "item.create", "", `{"name":"Reminder","description":"for Bob","key":"lead/42","function":"hello","after":"0s",
			"data":{"to":{"name":"Zo\u00eb"},"id":5},"retry":{"max_attempts":2,"backoff":"1s"}}`)
		r.claim()
		r.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "OSError", Message: "erp refused", Traceback: "in connect"}}, "first try")
		time.Sleep(2 * time.Second)
		r.claim()
		r.end(command.EndedCompleted, command.Reported{Result: []byte(`["booked"]`)}, "sent INV-\x1b[1m150")

		for text, match := range map[string]string{
			" MIND ":       `{"field":"name","excerpt":"Reminder"}`,
			"d/4":          `{"field":"key"}`,
			"bob":          `{"field":"description"}`,
			"ZOË":          `{"field":"data","path":"to.name","excerpt":"Zoë"}`,
			"id=5":         `{"field":"data","path":"id","excerpt":"5"}`,
			"book":         `{"field":"result","path":"0"}`,
			"inv-150":      `{"field":"output","excerpt":"sent INV-150"}`,
			"first try":    `{"field":"output","attempt":1}`,
			"OSError: erp": `{"field":"error","attempt":1}`,
			"connect":      `{"field":"error","excerpt":"in connect"}`,
		} {
			r.wantMatch(text, match)
			r.tell(fmt.Sprintf(`item.search {"text":%q} => {"records":[{"id":"$r","match":%s}]}`, text, match))
		}

		r.tellAll(`run.search {"text":"nowhere"} => {"records":[],"next":"","searched":2}
			run.search {"text":"bob","status":"Failed"} => {"records":[]}
			run.search {"text":"bob","where":{"id":6}} => {"records":[]}
			run.list {"name":"bob"} => {"records":[]}
			run.list {"name":"mind"} => {"records":[{"about":"name: Zoë, id: 5"}]}
			item.list {} => {"records":[{"about":"name: Zoë, id: 5"}]}`)
	})
}

func TestASearchReadsStepsAndTheOutputOfEachAttempt(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.useOutput(attemptOutput{})
		r.claim()
		r.wantMatch("live 1", `{"field":"output","attempt":1}`)

		r.end(command.EndedLost, command.Reported{})
		r.claim()
		if err := r.store(3); err != nil {
			t.Fatal(err)
		}
		r.sleep("before the wait")
		r.claim()
		r.end(command.EndedCompleted, command.Reported{Result: []byte("1"), LogsTruncated: true})

		r.wantMatch("stored 1", `{"attempt":1}`)
		r.wantMatch("before the wait", `{"attempt":2}`)
		r.wantMatch("stored 3", `{"attempt":3}`)
		r.wantMatch("xxx", `{"field":"result","step":"1"}`)
		r.tell(`run.search {"text":"stored 2"} => {"records":[]}`) // its event has all its output
	})
}

func TestASearchFindsOnlyTheOutputThatPruningKeeps(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.useOutput(attemptOutput{})
		r.claim()
		r.sleep("pruned")
		r.claim()
		r.mark()
		r.end(command.EndedCompleted, command.Reported{Result: []byte("1"), LogsTruncated: true})
		r.cut()

		r.wantMatch("stored 2", `{"attempt":2}`)
		r.wantPart("a", "run.search", `{"text":"pruned"}`, `{"records":[],"next":"","searched":1,"history_since"`)
	})
}

func TestASearchSaysThatItIsIncomplete(t *testing.T) {
	hang := func(ctx context.Context) error {
		<-ctx.Done()
		return ctx.Err()
	}

	for name, output := range map[string]attemptOutput{
		"the stream fails":        {beforeRead: func(context.Context) error { return errors.New("no leader") }},
		"the stream hangs":        {beforeRead: hang},
		"the last lines are late": {unfinished: true},
	} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.useOutput(output)
				r.claim()
				r.end(command.EndedCompleted, command.Reported{Result: []byte("1"), LogsTruncated: true})
				r.wantPart("a", "run.search", `{"text":"nowhere"}`, `"incomplete":"some output could not be searched, first that of `+r.id)
			})
		})
	}
}

func TestASlowSearchContinuesAtItsCursor(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.useOutput(attemptOutput{beforeRead: func(context.Context) error {
			time.Sleep(1100 * time.Millisecond)
			return nil
		}})

		var newestFirst []string
		for range 6 { // more than a search reads at once
			run := r.startBy("function.run", `{"id":"hello"}`)
			run.claim()
			run.end(command.EndedCompleted, command.Reported{Result: []byte("1"), LogsTruncated: true})
			newestFirst = slices.Insert(newestFirst, 0, run.id)
		}

		for limit, wantParts := range map[int]int{100: 2, 2: 3} {
			parts := 1
			found := r.pagesOf("run.search", fmt.Sprintf(`"text":"stored","limit":%d`, limit), func(api.Page[api.Meta]) { parts++ })
			if !slices.Equal(found, newestFirst) || parts != wantParts {
				t.Errorf("the limit %d finds %v in %d parts, want %v in %d", limit, found, parts, newestFirst, wantParts)
			}
		}
	})
}

// A token that is narrowed to a list must not reach output through it. A bulk change that ignored the text would select too much.
func TestATextIsRefused(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.addViewer()
		for _, verb := range []string{"run.search", "item.search"} {
			if _, err := r.askAs("vera", "a", verb, `{"text":"a"}`); !api.Is(err, api.Forbidden) {
				t.Errorf("%s as a viewer: got %v, want %s", verb, err, api.Forbidden)
			}
			r.wantRefusal(verb, `{"text":" "}`, api.Invalid, "text", "empty")
			r.wantRefusal(verb, `{"text":"`+strings.Repeat("ü", api.SearchTextMax+1)+`"}`, api.Invalid, "text", "501 characters")
		}

		for verb := range strings.FieldsSeq("item.list item.count run.list run.count item.cancel_many item.update_many run.cancel_many run.retry_many") {
			r.wantRefusal(verb, `{"name":"hello","text":"a"}`, api.Invalid, "text", "run.search")
		}
	})
}

func TestASearchFindsTheJobsWithoutARun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(`function.create {"name":"belfry.aborted.shop","task":{"name":"belfry.aborted.shop"}}`)
		r.tell(`function.create {"name":"mail","task":{"name":"shop.mail","on_abort":"belfry.aborted.shop"}}`)
		for _, name := range []string{"thanks", "survey", "dunning"} {
			shortPause()
			r.tellf(`item.create {"name":%q,"function":"mail","after":"1h","data":{"order":4711}}`, name)
		}

		shortPause()
		r.tell(`item.cancel {"id":"dunning"}`)
		r.testCluster.end(r.must("a", "item.start", "", `{"id":"thanks"}`), command.EndedCompleted)

		const all = `[{"name":"thanks","id":"run_…"},{"name":"dunning","status":"Canceled","id":"sci_…"},{"name":"survey","status":"Queued"}]`
		r.tellAll(`run.search {"text":"4711","unstarted":true,"without_built_in":true} => {"records":` + all + `}
			run.search {"text":"4711","unstarted":true,"status":"Canceled"} => {"records":[{"name":"dunning"}]}
			run.search {"text":"4711"} => {"records":[{"name":"thanks"}]}
			run.count {"name":"dun","unstarted":true} => {"count":1}
			run.count {"name":"dun","pool":"default"} => {"count":0}
			item.count {} => {"count":4}
			item.count {"without_built_in":true} => {"count":3}`)

		if found := r.pagesOf("run.search", `"text":"4711","unstarted":true,"limit":1`, func(api.Page[api.Meta]) {}); len(found) != 4 {
			t.Errorf("the pages have %v, want three jobs and the abort report", found)
		}
	})
}
