package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

func (r *byHand) firstPage(verb, request string) (page api.Page[map[string]any]) {
	r.t.Helper()
	answer, refusal := r.ask("a", verb, "", request)
	if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
		r.t.Fatalf("%s %s: %v, %v", verb, request, refusal, err)
	}
	return page
}

func TestABriefPageHasRoomForLargeRecords(t *testing.T) {
	const items = 12
	large := strings.Repeat("x", 100_000)

	withRunByHand(t, func(r *byHand) {
		for range items {
			run := r.startBy("item.create", `{"name":"large","function":"hello","after":"0s","data":{"to":"Ann","text":"`+large+`"}}`)
			run.end(command.EndedCompleted, command.Reported{Result: api.JSON(large)})
		}

		for verb, filter := range map[string]string{
			"item.list": `"name":"large"`, "item.search": `"text":"xxx"`,
			"run.list": `"where":{"to":"Ann"},"data":true`, "run.search": `"text":"xxx","data":true`,
		} {
			whole := r.firstPage(verb, `{`+filter+`}`)
			if len(whole.Records) != 2 || whole.Records[0]["result"] != large || whole.Records[0]["omitted"] != nil {
				t.Errorf("%s has %d records, want 2 whole ones", verb, len(whole.Records))
			}

			brief := r.firstPage(verb, `{"brief":true,`+filter+`}`)
			if len(brief.Records) != items || fmt.Sprint(brief.Records[0]["omitted"]) != "[data result]" {
				t.Errorf("%s has %d brief records, want %d that omit data and result", verb, len(brief.Records), items)
			}
		}
	})
}

func TestABriefRecordNamesWhatItLeavesOut(t *testing.T) {
	large := strings.Repeat("ë", 600)

	withRunByHand(t, func(r *byHand) {
		r.claim()
		r.end(command.EndedCompleted, command.Reported{Result: []byte(`"small"`)}, "a line")
		r.tell(`run.list {"brief":true} => {"records":[{"result":"small","logs":[{"text":"a line"}]}]}`)
		if omitted := r.firstPage("run.list", `{"brief":true}`).Records[0]["omitted"]; omitted != nil {
			t.Errorf("a small run omits %v", omitted)
		}

		run := r.startBy("item.create", fmt.Sprintf(`{"name":"long","description":%q,"function":"hello","after":"0s","data":{"n":1,"l":[%q]}}`, large, large))
		run.end(command.EndedCompleted, command.Reported{Result: api.JSON(large)}, large)
		excerpt := api.JSON(`"` + strings.Repeat("ë", 199) + "…")
		r.tell(`item.list {"brief":true,"name":"long"} => {"records":[{"omitted":["description","data","result"],"description":"","result_excerpt":` + string(excerpt) + `}]}`)
		r.tell(`run.list {"brief":true,"name":"long"} => {"records":[{"omitted":["logs","result"],"logs":[]}]}`)

		run = r.startBy("item.create", `{"name":"fails","function":"hello","after":"0s"}`)
		run.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "OSError", Message: large, Traceback: large}})
		r.tell(`run.list {"brief":true,"name":"fails"} => {"records":[{"omitted":["error.message","error.traceback"],"error":{"type":"OSError","message":"` + strings.Repeat("ë", 200) + `…"}}]}`)
		r.tell(`run.list {"name":"fails"} => {"records":[{"error":{"message":"` + large + `","traceback":"` + large + `"}}]}`)
	})
}

func TestAViewerGetsNoExcerptOfAResult(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.addViewer()
		run := r.startBy("item.create", `{"name":"long","function":"hello","after":"0s"}`)
		run.end(command.EndedCompleted, command.Reported{Result: api.JSON(strings.Repeat("x", 2000))})

		for _, verb := range []string{"item.list", "run.list"} {
			answer, _, err := r.nodes["b"].Ask(r.t.Context(), verb, "vera", "", []byte(`{"brief":true,"strong":true}`))
			if err != nil || strings.Contains(string(answer), "xxx") || !strings.Contains(string(answer), `"omitted":["result"]`) {
				t.Errorf("%s: got %s, %v, want an omitted result without an excerpt", verb, answer, err)
			}
		}
	})
}

func TestBriefIsNoFilterOfABulkChange(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		for _, verb := range []string{"run.cancel_many", "run.retry_many"} {
			for _, request := range []string{`{"brief":true}`, `{"brief":true,"function":"hello"}`} {
				if _, refusal := r.ask("a", verb, "", request); !api.Is(refusal, api.Invalid) {
					t.Errorf("%s %s: got %v, want invalid", verb, request, refusal)
				}
			}
		}
	})
}
