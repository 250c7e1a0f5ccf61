package workflows_test

import (
	"cmp"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/scheduler/rehearsal"
	"github.com/belfryhq/belfry/testing/setting"
)

type example struct {
	file, name, data string
	signals          string // such as `replied@1d approved@2h={}`
	called           []rehearsal.Function
	// refusals is how often the server at URL in data is not ready.
	refusals int
	// want has each line of output, and at last the end of the run, each with its time.
	want string
}

func function(name, body string) rehearsal.Function {
	return rehearsal.Function{Name: name, Code: "def execute(current_user, **data):\n    " + body}
}

func examples() []example {
	const order, alert = `{"order": "o7", "card": "%s", "address": "%s"}`, `{"alert": "disk full", "people": ["ann", "bob"]}`
	extract, transform := function("extract", `return {"path": data["day"] + ".raw"}`), function("transform", `return {"path": data["path"] + ".csv"}`)
	return []example{
		{file: "campaign", name: "a reply ends it", data: `{"email": "ann"}`, signals: "replied@1d", want: `0s hello to ann; 24h "replied"`},
		{file: "campaign", name: "a reply before the wait is kept", data: `{"email": "ann"}`, signals: "replied@0s", want: `0s hello to ann; 0s "replied"`},
		{file: "campaign", name: "silence gets a reminder", data: `{"email": "ann"}`, want: `0s hello to ann; 72h reminder to ann; 72h "reminded"`},

		{
			file: "approval", name: "approved is paid", data: `{"employee": "ann", "amount": 80}`, signals: `approved@2h={"note":"fine"}`,
			want: `0s please approve 80 EUR for ann; 2h paid 80 EUR to ann; 2h {"outcome":"approved","by":"ada","data":{"note":"fine"}}`,
		},
		{
			file: "approval", name: "declined is not paid", data: `{"employee": "ann", "amount": 80}`, signals: "declined@1h",
			want: `0s please approve 80 EUR for ann; 1h {"outcome":"declined","by":"ada","data":null}`,
		},
		{file: "approval", name: "it expires", data: `{"employee": "ann", "amount": 80}`, want: `0s please approve 80 EUR for ann; 48h {"outcome":"expired"}`},

		{file: "order", name: "it is shipped", data: fmt.Sprintf(order, "good", "Elm St"), want: `0s reserved o7; 0s charged o7; 0s "parcel-o7"`},
		{
			file: "order", name: "a failed payment is undone", data: fmt.Sprintf(order, "expired", "Elm St"),
			want: `0s reserved o7; 0s refunded o7, if it was charged; 0s released o7; 0s step "charge" failed: Fail: the card has expired`,
		},
		{
			file: "order", name: "a failed shipment undoes all, the last first", data: fmt.Sprintf(order, "good", ""),
			want: `0s reserved o7; 0s charged o7; 0s refunded o7, if it was charged; 0s released o7; 0s step "ship" failed: ValueError: the address is empty`,
		},

		{file: "pipeline", name: "each result feeds the next", called: []rehearsal.Function{extract, transform, function("load", `return data["path"]`)}, want: `0s "2030-01-01.raw.csv"`},
		{
			file: "pipeline", name: "a failure stops it", called: []rehearsal.Function{extract, function("transform", `raise OSError("no room")`), function("load", "print('loaded')")},
			want: `0s step "transform" failed: OSError: no room`,
		},

		{file: "billing", name: "500 customers", called: []rehearsal.Function{{Name: "bill", Result: []byte("10")}}, want: `0s billed 5000 EUR; failed: []; 0s {"total":5000,"failed":[]}`},
		{
			file: "billing", name: "it fails after a summary that names those that failed", data: `{"count": 4}`, called: []rehearsal.Function{function("bill", `return 12 // (data["customer"] % 3)`)},
			want: `0s billed 30 EUR; failed: [3]; 0s step "bill" failed: 1 of 4 calls failed, first that at index 2: ZeroDivisionError: integer division or modulo by zero`,
		},

		{file: "polling", name: "the third poll has the result", data: `{"url": "URL/job"}`, refusals: 2, want: "20m 42"},
		{file: "polling", name: "it gives up", data: `{"url": "URL/job"}`, refusals: 1000, want: "6h the job is not done after 6 hours"},

		{file: "delivery", name: "the third try arrives", data: `{"url": "URL/hook", "event": 1}`, refusals: 2, want: `25h "delivered"`},
		{
			file: "delivery", name: "the owner hears of it after four days", data: `{"url": "URL/hook", "event": 1}`, refusals: 1000,
			want: "97h the webhook is out of order: HTTP Error 503: Service Unavailable; 97h not delivered: HTTP Error 503: Service Unavailable",
		},

		{file: "reminder", name: "it ends when the task is done", data: `{"task": "sign"}`, signals: "done@15d", want: `168h week 1: please sign; 336h week 2: please sign; 360h "done in week 3"`},
		{
			file: "reminder", name: "a successor goes on", data: `{"task": "sign", "weeks": 1}`,
			want: `168h week 1: please sign; 168h schedules {"task":"sign","first_week":2,"weeks":1}; 168h "handed over"`,
		},

		{file: "escalation", name: "the second person answers", data: alert, signals: "acknowledged@20m", want: `0s ann: disk full; 15m bob: disk full; 20m {"by":"admin","last_paged":"bob"}`},
		{file: "escalation", name: "nobody answers", data: alert, want: "0s ann: disk full; 15m bob: disk full; 30m nobody has acknowledged: disk full"},

		{file: "import_once", name: "each batch runs once", data: `{"path": "a.csv"}`, want: "0s rows 1 to 1000 of a.csv; 0s rows 1001 to 2000 of a.csv; 0s rows 2001 to 2500 of a.csv; 0s 2500"},
	}
}

func TestWorkflows(t *testing.T) {
	runtime, err := python.New(python.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = runtime.Close() })
	for n, e := range examples() {
		t.Run(e.file+": "+e.name, func(t *testing.T) {
			if n > 0 {
				setting.Long(t)
			}
			t.Parallel()
			report, err := rehearsal.Play(t.Context(), rehearsal.Runtimes{First: runtime, Second: runtime}, e.script(t))
			if err != nil || report.Verdict != rehearsal.Passed && report.Verdict != rehearsal.Failed || report.Warnings != nil || report.Stops == 0 {
				t.Fatalf("error %v, verdict %s: %s; %d stops; warnings %q", err, report.Verdict, report.Problem, report.Stops, report.Warnings)
			}
			if got := story(report); got != e.want {
				t.Errorf("got  %s\nwant %s", got, e.want)
			}
		})
	}
}

func TestEachWorkflowHasATestAndIsInTheManual(t *testing.T) {
	files, _ := filepath.Glob("*.py")
	for _, file := range files {
		if !strings.Contains(read(t, "../../node/manual/recipes.md"), "#"+strings.Replace(file, ".", "", 1)+")") || !slices.ContainsFunc(examples(), func(e example) bool { return e.file+".py" == file }) {
			t.Errorf("%s lacks a test, or a link in node/manual/recipes.md", file)
		}
	}
}

func (e example) script(t *testing.T) rehearsal.Script {
	t.Helper()
	if e.refusals > 0 {
		e.data = strings.Replace(e.data, "URL", serve(t, e.refusals), 1)
	}
	script := rehearsal.Script{
		Function: rehearsal.Function{Name: e.file, Code: read(t, e.file+".py")}, Data: []byte(cmp.Or(e.data, "{}")), Called: e.called,
		Start: time.Date(2030, 1, 1, 9, 0, 0, 0, time.UTC),
	}
	for text := range strings.FieldsSeq(e.signals) {
		name, rest, _ := strings.Cut(text, "@")
		when, data, _ := strings.Cut(rest, "=")
		after, err := eventlog.ParseDuration(when)
		if err != nil {
			t.Fatal(err)
		}
		script.Signals = append(script.Signals, rehearsal.Signal{Name: name, After: after, Data: []byte(cmp.Or(data, "null"))})
	}
	return script
}

// serve starts a server whose job is not done, and whose webhook is down, for the first requests.
func serve(t *testing.T, refusals int) (url string) {
	t.Helper()
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ready := requests.Add(1) > int64(refusals)
		if r.URL.Path == "/hook" && !ready {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		_, _ = w.Write([]byte(`{"result": 42, "done": ` + strconv.FormatBool(ready) + "}"))
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// story is a report as example.want has it.
func story(report rehearsal.Report) string {
	var lines []string
	for _, e := range report.Timeline {
		for _, line := range e.Output {
			lines = append(lines, e.After.String()+" "+line)
		}
		if e.What == rehearsal.Scheduled {
			lines = append(lines, e.After.String()+" schedules "+string(e.Result))
		}
	}
	end := string(report.Result)
	if report.Error != nil {
		end = report.Error.Message
	}
	return strings.Join(append(lines, report.Timeline[len(report.Timeline)-1].After.String()+" "+end), "; ")
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
