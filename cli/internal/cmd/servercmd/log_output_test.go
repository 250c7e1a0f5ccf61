package servercmd

import (
	"encoding/json/jsontext"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/logged"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestTheLogGetsEachLineOfOutputAndNoResult(t *testing.T) {
	for format, want := range map[string]string{
		"text": `level=WARN msg="a run printed" run=run_1 function=pay attempt=1 stream=log text=late extra.days=3 extra.run=mine`,
		"json": `"level":"WARN","msg":"a run printed","run":"run_1","function":"pay","attempt":1,"stream":"log","text":"late","extra":{"days":3,"run":"mine"}}`,
	} {
		written, _ := logged.New()
		options := logOptions{level: "info", format: format, output: true}
		_, closeLog, err := options.open(written)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(closeLog)

		run := &wire.RunSpec{Run: "run_1", FunctionName: "pay", Attempt: 1}
		for range 3 {
			options.observer.Printed(run, wire.LogLine{Stream: "log", Text: "late", Level: 30, Extra: new(jsontext.Value(`{"run":"mine","days":3}`))})
		}
		options.observer.Ended(run, wire.Outcome{Kind: wire.Completed, Result: jsontext.Value(`"private"`)})
		options.observer.Ended(run, wire.Outcome{Kind: wire.Failed, Error: &wire.Error{Type: "KeyError"}})

		wait.Until(t, "the failure is logged", func() bool { return strings.Contains(written.String(), "KeyError") })
		if got := written.String(); strings.Count(got, want) != 3 || strings.Contains(got, "private") {
			t.Errorf("got %s, want no result, and three times %s", got, want)
		}
	}
}
