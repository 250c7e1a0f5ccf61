package timecases_test

import (
	"encoding/json/v2"
	"slices"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/node/scheduler/rehearsal"
	"github.com/belfryhq/belfry/testing/internal/timecases"
)

const schedules = `import valstorm
def due(field, text):
    try:
        item = valstorm.schedule("other", name=field + ascii(text), **{field: text})
    except valstorm.ScheduleRefused as error:
        return error.code + " " + error.field
    return item.run_date_time.isoformat(timespec="milliseconds").replace("+00:00", "Z")

def execute(current_user, **cases):
    return {field: {text: due(field, text) for text in cases[field]} for field in ("at", "after")}
`

// testing/cluster gives the cases to a node and to the command line.
func TestARehearsalReadsTheCases(t *testing.T) {
	cases := timecases.Read(t)
	start := time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC)
	want := map[string]map[string]string{"at": cases.Times, "after": {}}
	for text, ms := range cases.Durations {
		want["after"][text] = (eventlog.TimeOf(start) + eventlog.Time(ms)).String()
	}
	for _, text := range slices.Concat(cases.RefusedDurations, cases.TooLong) {
		want["after"][text] = "invalid after"
	}
	for _, text := range cases.RefusedTimes {
		want["at"][text] = "invalid_time at"
	}

	runtime, err := python.New(python.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer runtime.Close()

	data, _ := json.Marshal(want)
	script := rehearsal.Script{Function: rehearsal.Function{Name: "f", Code: schedules}, Data: data, Start: start}
	report, err := rehearsal.Play(t.Context(), rehearsal.Runtimes{First: runtime, Second: runtime}, script)
	var got map[string]map[string]string
	if err != nil || json.Unmarshal(report.Result, &got) != nil {
		t.Fatalf("got %+v, %v", report, err)
	}

	for field := range want {
		for text, due := range want[field] {
			if got[field][text] != due {
				t.Errorf("%s=%q: got %s, want %s", field, text, got[field][text], due)
			}
		}
	}
}
