package command

import (
	"bytes"
	"encoding/json/v2"
	"os/exec"
	"reflect"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/projection"
)

// printRun reads a RunSpec, and prints all public fields of valstorm.run.
const printRun = `
import json, sys
from valstorm import run
def plain(value):
    if hasattr(value, "kind"):
        return {"kind": value.kind, "id": value.id}
    return value.isoformat(timespec="milliseconds").replace("+00:00", "Z")
run._spec = json.load(sys.stdin)
json.dump({name: getattr(run, name) for name in dir(run) if name[0] != "_"}, sys.stdout, default=plain)
`

func TestExpressionsSeeTheSameRunAsPython(t *testing.T) {
	due := time.Date(2025, 6, 1, 3, 0, 0, 250e6, time.UTC)

	for kind, spec := range map[string]wire.RunSpec{
		"call":    {EventTitle: "pay(id=7)", StartedBy: "ann", Trace: wire.Trace{Parent: "00-1-2-01", State: "a=b"}},
		"trigger": {FirstScheduledFor: due.AddDate(0, 0, -1), TimeZone: "Europe/Berlin"},
		"item":    {Key: "lead/7", Rule: "follow up", DataFrom: "rule", AfterMS: 1500, Count: 5, UnstartedClaims: 1, Origins: []string{"schedule a"}, OriginsLeftOut: 2},
	} {
		t.Run(kind, func(t *testing.T) {
			decodeFields(t, []byte(`{"run":"run_1","work_id":"w","attempt":2,"max_attempts":3,"link":"/runs/run_1","function":"fun_1","function_name":"f","function_version":4}`), &spec)
			spec.Source = wire.Source{Kind: kind, ID: "id_1"}
			spec.ScheduledFor = due

			python := exec.CommandContext(t.Context(), "python3", "-B", "-c", printRun)
			python.Dir = "../../exec/python/shim"
			python.Stdin = bytes.NewReader(encode(t, spec))
			printed, err := python.CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %s", err, printed)
			}

			var got, want map[string]any
			decodeFields(t, printed, &want)
			delete(want, "user") // expressions have it as a variable of its own
			decodeFields(t, encode(t, attemptFields(&spec)), &got)
			if !reflect.DeepEqual(got, want) {
				t.Errorf("expressions see\n%v\nand Python sees\n%v", got, want)
			}
		})
	}
}

func TestOnlyAManualRunOfAScheduleIsStartedByAUser(t *testing.T) {
	for name, c := range map[string]struct {
		manual, backfill bool
		want             string
	}{
		"a due time that an update fires": {want: "belfry"},
		"the first run of a backfill":     {manual: true, backfill: true, want: "belfry"},
		"a manual run":                    {manual: true, want: "ann"},
	} {
		job := projection.Job{Kind: projection.KindTrigger, Backfill: c.backfill, Live: &projection.LiveJob{CreatedBy: "ann", Manual: c.manual}}
		if got := StartedBy(&job); got != c.want {
			t.Errorf("%s is started by %s, want %s", name, got, c.want)
		}
	}
}

func encode(t *testing.T, value any) []byte {
	t.Helper()
	encoded, err := json.Marshal(value)
	if err != nil {
		t.Fatal(err)
	}
	return encoded
}

func decodeFields(t *testing.T, encoded []byte, into any) {
	t.Helper()
	if err := json.Unmarshal(encoded, into); err != nil {
		t.Fatal(err)
	}
}
