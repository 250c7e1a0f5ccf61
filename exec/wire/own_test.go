package wire

import (
	"encoding/json/v2"
	"reflect"
	"testing"
)

// A new field of RunSpec must stand in Own or in Like. Otherwise a run would get the value of the run before it.
func TestEachFieldOfAFurtherAttemptArrives(t *testing.T) {
	first := RunSpec{User: []byte(`{}`), Data: []byte(`{}`)}
	for field := range reflect.TypeFor[RunSpec]().Fields() {
		value := map[reflect.Kind]string{
			reflect.String: `"x"`, reflect.Int: `1`, reflect.Int64: `1`, reflect.Bool: `true`, reflect.Struct: `"2026-03-01T12:00:00Z"`, reflect.Slice: `["x"]`,
		}[field.Type.Kind()]
		if special, ok := map[string]string{"Source": `{"id":"x"}`, "Changes": `{"deploy":"x"}`, "OtherVersions": `[{"id":"x"}]`, "Trace": `{"traceparent":"x"}`, "Secrets": `[{"name":"x"}]`, "DataSecrets": `[{"name":"x"}]`, "Steps": `[{"name":"x"}]`, "Files": `{"a.py":"x"}`}[field.Name]; ok {
			value = special
		}
		changed := RunSpec{User: []byte(`{}`), Data: []byte(`{}`)}
		if err := json.Unmarshal([]byte(value), reflect.ValueOf(&changed).Elem().FieldByIndex(field.Index).Addr().Interface()); err != nil {
			t.Fatalf("%s: %v", field.Name, err)
		}
		sent, received := Run{Epoch: 7, RunSpec: first}, Run{}
		sent.Add(1, &changed)
		sent.Add(2, &first)
		body, err := json.Marshal(sent)
		if err == nil {
			err = json.Unmarshal(body, &received)
		}
		want := []*Run{{Epoch: 7, RunSpec: first}, {Epoch: 7, Partition: 1, RunSpec: changed}, {Epoch: 7, Partition: 2, RunSpec: first}}
		if err != nil || !reflect.DeepEqual(received.Split(), want) {
			t.Errorf("%s: got other attempts from %s, error %v", field.Name, body, err)
		}
	}
}
