package projection

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

// fillWithMasks gives a value one mask in each place that can have one, also in fields that later releases add.
func fillWithMasks(v reflect.Value, within ...reflect.Type) {
	switch {
	case !v.CanSet() || slices.Contains(within, v.Type()):
	case v.Type() == reflect.TypeFor[eventlog.Mask]():
		v.Set(reflect.ValueOf(eventlog.Mask{KeyID: "old-key", Ciphertext: "before"}))
	case v.Kind() == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fillWithMasks(v.Elem(), within...)
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		fillWithMasks(v.Index(0), within...)
	case v.Kind() == reflect.Struct:
		for n := range v.NumField() {
			fillWithMasks(v.Field(n), append(within, v.Type())...)
		}
	}
}

func TestARekeyReachesEachMaskOfAJobAndNoneOfItsCopies(t *testing.T) {
	var job Job
	fillWithMasks(reflect.ValueOf(&job).Elem())
	copied := job.Copy()

	replacer(func(eventlog.EncryptedValue) eventlog.EncryptedValue {
		return eventlog.EncryptedValue{KeyID: "new-key", Ciphertext: "after"}
	}).inJob(&job)

	if row := string(toJSON(job)); strings.Contains(row, "old-key") || !strings.Contains(row, "new-key") {
		t.Errorf("a mask keeps the old key: %s", row)
	}
	if row := string(toJSON(copied)); strings.Contains(row, "new-key") {
		t.Errorf("the copy has changed: %s", row)
	}
}

func TestALateRekeyDoesNotBringAnOldValueBack(t *testing.T) {
	replaced := eventlog.EncryptedValue{KeyID: "old", Ciphertext: "one"}
	present := eventlog.EncryptedValue{KeyID: "old", Ciphertext: "two"}

	s := NewState()
	s.Evolve(&eventlog.Event{Entity: eventlog.EntitySecret, Subject: "sec_KEY", Data: &eventlog.SecretCreated{Name: "KEY", Spec: present}}, At{Seq: 1})
	s.Evolve(&eventlog.Event{Entity: eventlog.EntityCluster, Data: &eventlog.ClusterRekeyed{KeyID: "new", Values: []eventlog.RekeyedValue{
		{Record: "sec_KEY", Replaces: replaced.Digest(), Ciphertext: "one again"},
		{Record: "sec_DELETED"}, {Record: "run_pruned"}, {Record: "run_pruned", Step: 1},
	}}}, At{Seq: 2})

	if all := s.Secrets(); len(all) != 1 || all[0].Spec != present {
		t.Errorf("there are %d secrets, and KEY is %+v", len(all), s.Secret("KEY").Spec)
	}
}
