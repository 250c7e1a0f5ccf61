package eventlog_test

import (
	"encoding/json/jsontext"
	"reflect"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// Changes returns the fields that differ. Apply sets them in the old record, which then equals the new one. Copies of the
// old record do not change.
func TestUpdatesHoldTheChangedFields(t *testing.T) {
	before := eventlog.FunctionSpec{Code: "a", Version: 1, Description: "old", Env: []string{"A", "B"}, Timeout: 5e9}
	for name, test := range map[string]struct {
		change func(*eventlog.FunctionSpec)
		want   string
	}{
		"several fields":      {func(f *eventlog.FunctionSpec) { f.Timeout, f.Code, f.Version = 9e9, "b", 2 }, `{"code":"b","version":2,"timeout":"9s"}`},
		"a field set to zero": {func(f *eventlog.FunctionSpec) { f.Description = "" }, `{"description":""}`},
		"a list":              {func(f *eventlog.FunctionSpec) { f.Env = []string{"C"} }, `{"env":["C"]}`},
		"an emptied list":     {func(f *eventlog.FunctionSpec) { f.Env = nil }, `{"env":[]}`},
	} {
		t.Run(name, func(t *testing.T) {
			after := before
			test.change(&after)
			u, err := eventlog.Changes(&before, &after)
			if err != nil || string(u.Changes) != test.want {
				t.Fatalf("got %s, %v, want %s", u.Changes, err, test.want)
			}
			got := before
			if err := u.Apply(&got); err != nil {
				t.Fatal(err)
			}
			if again, err := eventlog.Changes(&got, &after); again != nil || err != nil {
				t.Errorf("after Apply the record is %+v, want %+v", got, after)
			}
			if !reflect.DeepEqual(before.Env, []string{"A", "B"}) {
				t.Errorf("Apply has changed a copy of the old record: %v", before.Env)
			}
		})
	}
}

// Changes returns nil for equal records, and Apply ignores fields of later releases.
func TestEqualRecordsHaveNoChanges(t *testing.T) {
	trigger := eventlog.TriggerSpec{Function: eventlog.Ref{ID: "fun_1"}, Retry: &eventlog.Retry{MaxAttempts: 2}}
	same := trigger
	same.Data, same.Retry = jsontext.Value("{}"), &eventlog.Retry{MaxAttempts: 2}
	if u, err := eventlog.Changes(&trigger, &same); u != nil || err != nil {
		t.Errorf("got %v, %v, want no changes", u, err)
	}
	u := eventlog.Updated{Changes: jsontext.Value(`{"field_of_a_later_release":{"a":1},"jitter":"1s"}`)}
	if err := u.Apply(&trigger); err != nil || trigger.Jitter != 1e9 {
		t.Errorf("got jitter %v, error %v, want 1s and no error for the unknown field", trigger.Jitter, err)
	}
}

// Apply sets a field to its zero value if the update has null, and replaces objects as a whole.
func TestUpdatesReplaceWholeFields(t *testing.T) {
	old := &eventlog.Retry{MaxAttempts: 2, Backoff: 7}
	item := eventlog.ItemSpec{Priority: 3, Retry: old, Data: jsontext.Value(`{"a":1}`)}
	u := eventlog.Updated{Changes: jsontext.Value(`{"priority":null,"retry":{"max_attempts":5},"data":{"b":2}}`)}
	if err := u.Apply(&item); err != nil {
		t.Fatal(err)
	}
	if item.Priority != 0 || *item.Retry != (eventlog.Retry{MaxAttempts: 5}) || string(item.Data) != `{"b":2}` {
		t.Errorf("got %+v, want no priority, and only the new fields in retry and data", item)
	}
	if *old != (eventlog.Retry{MaxAttempts: 2, Backoff: 7}) {
		t.Errorf("Apply has changed the old retry: %+v", *old)
	}
}
