package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// cutSamples are the events of history.
func cutSamples() (all []payloadOf) {
	sealed := eventlog.HistorySealed{Seal: eventlog.Seal{}.Next(7, []byte("[]")), Uptime: 5400e9}
	for _, p := range []eventlog.Payload{
		&sealed,
		&eventlog.HistoryBegun{HistorySealed: sealed, Erases: true, State: jsontext.Value(`{"cluster":{"stream":"01STREAM"},"history":{"bytes":9}}`)},
		&eventlog.HistoryRestated{Kind: eventlog.RestatedKeyBegan, Key: "lead/1", Former: 3, Form: "0123456789abcdef", State: jsontext.Value(`"2025-06-15T15:06:40.000Z"`)},
		&eventlog.HistoryRestated{Kind: eventlog.RestatedJob, Key: "sci_1", Former: 3, Form: "0123456789abcdef", Part: 1, Parts: 2, Bytes: []byte(`{"id":`)},
		&eventlog.HistoryPadded{Bytes: 450_000},
		&eventlog.HistoryCut{FirstSeq: 8, Since: noon, Reason: eventlog.CutByKeep, Uptime: 7200e9},
		&eventlog.HistoryCleared{FirstSeq: 8, Done: true},
		&eventlog.HistoryLimited{HistoryLimits: eventlog.HistoryLimits{Keep: 3600e9, KeepBytes: 1 << 30}},
		&eventlog.HistoryErasureRequested{},
		&eventlog.HistoryCut{FirstSeq: 9, Since: later, Reason: eventlog.CutByErasure, Uptime: 7300e9, By: "ada"},
	} {
		all = append(all, payloadOf{eventlog.EntityHistory, p})
	}
	return append(all, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{Run: "run_2", ScheduledFor: noon, RetryOf: "run_1", FirstTrigger: "sts_1"}})
}
