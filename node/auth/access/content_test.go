package access

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// A new field is hidden from viewers. This test makes its author decide whether it should be.
func TestEachFieldIsHarmlessOrContent(t *testing.T) {
	contents := map[string]string{
		"Function": "code files lock env note secret_note parameters data_fields", "Automation": "note data_fields", "Step": "data when each", "StepWait": "for_expression until signal by",
		"Trigger": "data key pause_reason", "Rule": "when key data signal pause_reason last_error", "CancelOn": "when key", "Effect": "key error warning",
		"Item": "description data key about match result result_excerpt error cancel_reason note", "Wait": "step signals", "CalledBy": "step", "Trace": "tracestate",
		"Run":     "data key about match signals steps choices result result_excerpt error cancel_reason logs logs_truncated note",
		"Failure": "id name title error place messages other_runs", "ResolvedFailure": "id error", "FailedRule": "error", "Attention": "group detail remedy",
		"User": "email organization_id organization_name permissions",
		"Hook": "subject subject_from id_from signature secret each vendor headers body_fields url note secret_note",
		"Held": "group error", "Progress": "note", "GroupUse": "group", "LimitPaused": "group reason", "Backfill": "reason", "Applied": "sent stored",
		"Ledger": "changes seal", "LedgerRow": "note doubt", "Settlement": "reason", "FunctionPaused": "reason", "Task": "signature",
		"JobFailure": "title key error work_id doubt", "TimelineRow": "trigger_key", "TimelineRunning": "title",
		"LineageRow": "step error", "LineageOrigin": "subject",
	}
	for of, declared := range harmless() {
		var all []string
		for _, f := range fieldsByType[of] {
			all = append(all, f.name)
			if content := slices.Contains(strings.Fields(contents[of.Name()]), f.name); content == f.harmless && f.name != "hidden" {
				t.Errorf("%s of %s must be either in harmless, or in this test and in the manual's table of hidden fields", f.name, of)
			}
			inner := f.Type
			for slices.Contains([]reflect.Kind{reflect.Pointer, reflect.Slice, reflect.Map}, inner.Kind()) {
				inner = inner.Elem()
			}
			if f.harmless && inner.Kind() == reflect.Struct && fieldsByType[inner] == nil {
				t.Errorf("%s of %s would be empty: add %s to harmless", f.name, of, inner)
			}
		}
		for name := range strings.FieldsSeq(declared) {
			if !slices.Contains(all, name) {
				t.Errorf("harmless names %s, which %s lacks", name, of)
			}
		}
	}
}

func TestAnAnswerOfAnUndeclaredTypeIsRefused(t *testing.T) {
	if shown, err := WithoutContents(api.FunctionVersions{}, nil); !api.Is(err, api.Internal) {
		t.Errorf("got %v, %v, want %s", shown, err, api.Internal)
	}
}
