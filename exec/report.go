package exec

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"log/slog"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// report is a wire.Report as JSON.
type report struct {
	partition int
	data      []byte
	output    *heldOutput // nil if the attempt has not begun
}

// releaseOutput frees the lines of an attempt. With store, no event has them, so they go to the log stream.
func (r report) releaseOutput(store bool) {
	if r.output != nil {
		r.output.release(store)
	}
}

// batchOf joins reports into one message.
func batchOf(reports []report) report {
	data := make([]byte, 0, len(reports)*(len(reports[0].data)+16))
	for _, r := range reports {
		data = append(append(data, ','), r.data...)
	}
	data[0] = '['
	return report{partition: reports[0].partition, data: append(data, ']')}
}

// reporter writes the reports of an incarnation.
type reporter struct {
	name, incarnation string // of the executor
	log               *slog.Logger
}

// report says how an attempt ended.
func (w reporter) report(r *wire.Run, o wire.Outcome) report {
	if o.Finished.IsZero() {
		o.Finished = time.Now()
	}
	o.Started, o.Finished = o.Started.UTC(), o.Finished.UTC()
	o.Stream, o.Incarnation, o.Partition = r.Stream, w.incarnation, r.Partition
	o.Run, o.Attempt, o.FunctionVersion = r.Run, r.Attempt, r.Version
	message := wire.Report{
		SpecVersion: "1.0", ID: fmt.Sprintf("%s/%s/%d", w.incarnation, r.Run, r.Attempt), Source: "/belfry/exec/" + w.name,
		Type: wire.ReportType, Subject: r.Run, Time: o.Finished, Data: o,
	}
	data, err := json.Marshal(message, jsontext.AllowInvalidUTF8(true))
	if err != nil { // a bug in the Runtime
		w.log.Error("a run failed, as its result is not valid JSON", "run", r.Run, "attempt", r.Attempt, "error", err)
		message.Data.Kind, message.Data.Result, message.Data.Final = wire.Failed, nil, true
		message.Data.Error = &wire.Error{Type: "ResultNotJSON", Message: "the result is not valid JSON"}
		data, _ = json.Marshal(message, jsontext.AllowInvalidUTF8(true))
	}
	return report{partition: r.Partition, data: data}
}
