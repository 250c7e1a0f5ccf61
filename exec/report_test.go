package exec

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"log/slog"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

func TestAnInvalidResultBecomesAValidReport(t *testing.T) {
	w := reporter{name: "exec-1", incarnation: "inc", log: slog.New(slog.DiscardHandler)}
	report := w.report(&wire.Run{RunSpec: wire.RunSpec{Run: "\xff"}}, wire.Outcome{
		Kind: wire.Completed, Result: jsontext.Value(`{"a":1,"a":2}`), Error: &wire.Error{Message: "\xff"},
		Logs: []wire.LogLine{{Text: "\xff"}},
	})
	var got wire.Report
	if err := json.Unmarshal(report.data, &got); err != nil {
		t.Fatalf("%v: %s", err, report.data)
	}
	if got.Data.Kind != wire.Failed || got.Data.Error.Type != "ResultNotJSON" || !got.Data.Final {
		t.Errorf("got %+v, want a final failure of type ResultNotJSON", got)
	}
}
