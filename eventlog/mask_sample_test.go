package eventlog_test

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// maskSamples are the events that may have a masked result.
func maskSamples(head eventlog.RunAttempt) (all []payloadOf) {
	result := jsontext.Value(`["***"]`)
	mask := eventlog.Mask{At: []int{0}, Secrets: []string{"KEY"}, Whole: true, Bytes: 64, KeyID: "0123456789abcdef", Ciphertext: "Y2lwaGVydGV4dA=="}
	mask.SetLiteral([]string{"a *** b"})

	masks := eventlog.Masks{mask}
	step := eventlog.RunStep{Name: "links", Kind: eventlog.StepCallEach, Result: result, Masks: masks}
	calls := []eventlog.Call{{Result: result, Masks: masks}}

	for _, entity := range []eventlog.Entity{eventlog.EntityItem, eventlog.EntityRun} {
		all = append(all,
			payloadOf{entity, &eventlog.Completed{RunAttempt: head, Result: result, Masks: masks}},
			payloadOf{entity, &eventlog.StepEnded{RunAttempt: head, RunStep: step}},
			payloadOf{entity, &eventlog.Suspended{RunAttempt: head, Calls: &eventlog.Calls{List: calls}}})
	}

	return append(all, payloadOf{eventlog.EntityRun, &eventlog.RunCreated{
		Steps: []eventlog.RunStep{step}, Partial: &eventlog.Partial{RunStep: step}, KeptCalls: []eventlog.KeptCalls{{List: calls}},
	}})
}

// maskWarningSamples are the events that warn of a masked field in data.
func maskWarningSamples() []payloadOf {
	warned := eventlog.Provenance{Warning: `the rule "next" passes on *** in result.url`}
	effects := []eventlog.Effect{{Did: eventlog.DidCreate, Warning: warned.Warning}}

	return []payloadOf{
		{eventlog.EntityItem, &eventlog.ItemCreated{Provenance: warned}},
		{eventlog.EntityRun, &eventlog.RunCreated{Provenance: warned}},
		{eventlog.EntityMessage, &eventlog.MessageSent{Effects: effects}},
	}
}
