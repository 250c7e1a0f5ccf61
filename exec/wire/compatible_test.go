package wire

import (
	"encoding/json/v2"
	"reflect"
	"testing"
)

// During an upgrade, executors and nodes of different releases work together. So messages are read and written as in
// version 1 of the wire. These examples have all fields.
func TestMessagesStayCompatible(t *testing.T) {
	for text, message := range map[string]any{
		`{"version":1,"name":"e1","incarnation":"i1","pool":"default","slots":4,"busy":1,"python":"3.13.1","windows":{"n1":4},"held":[{"run":"run_1","attempt":2,"partition":7,"state":"running"}],"leaving":true,"connection":3}`: new(Heartbeat),
		`{"owner":"n1","stream":"s1","incarnation":"i1","epochs":{"7":10}}`: new(Ask),
		`{"owner":"n1","incarnation":"i1","silent_ms":2000}`:                new(NameTaken),
		`{"owner":"n1","stream":"s1","epoch":10}`:                           new(Alive),
		`{"stream":"s1","incarnation":"i1","partition":7,"epoch":10,"claim_seq":100,"oldest_open":90,"run":"run_1","attempt":2,"source":{"kind":"item","id":"sci_1"},"scheduled_for":"2026-03-01T12:00:00.25Z","first_scheduled_for":"2026-02-01T12:00:00.25Z","time_zone":"Europe/Berlin","function":"fun_1","function_name":"f","function_version":3,"user":{"id":"ada"},"user_id":"ada","data":{"a":1},"timeout_ms":60000,"max_attempts":3,"memory_limit":1048576,"fresh":true,"sandbox":"process","cpu_limit_ms":500,"process_limit":8,"file_limit":32,"file_size_limit":2048,"output_limit":1024,"env":["KEY"],"code":"x = 1"}`: new(Run),
		`{"stream":"s1","incarnation":"i1","partition":7,"epoch":10,"run":"run_1","attempt":2}`:                new(Cancel),
		`{"stream":"s1","incarnation":"i1","partition":7,"epoch":10,"attempts":[{"run":"run_1","attempt":2}]}`: new(Stored),
		`{"specversion":"1.0","id":"i1/run_1/2","source":"/belfry/exec/e1","type":"belfry.run.reported","subject":"run_1","time":"2026-03-01T12:00:00.25Z","data":{"stream":"s1","incarnation":"i1","partition":7,"run":"run_1","attempt":2,"kind":"failed","function_version":3,"started":"2026-03-01T12:00:00.25Z","finished":"2026-03-01T12:00:00.25Z","result":null,"error":{"type":"ValueError","message":"no","traceback":"t"},"logs":[{"time":"2026-03-01T12:00:00.25Z","stream":"stdout","text":"x","n":1,"left_out":2,"left_out_bytes":3}],"logs_truncated":true,"sandbox":"process","stopped":"asked","final":true,"retry_after_ms":5,"signaled":true}}`: new(Report),
		`{"name":"f","code":"x"}`: new(Check),
		`{"error":{"message":"m","line":1,"column":2},"missing":["pandas"],"python":"/usr/bin/python3","unavailable":"u"}`:                                                  new(Checked),
		`{"stream":"s1","incarnation":"i1","partition":7,"run":"run_1","attempt":2,"number":4,"item":{"name":"n","function":"f","at":"a","after":"3d","data":{}}}`:          new(CallbackRequest),
		`{"stream":"s1","incarnation":"i1","partition":7,"epoch":10,"number":4,"answer":{"id":"sci_2","run_date_time":"t","error":{"code":"c","message":"m","field":"f"}}}`: new(CallbackReply),
	} {
		if err := json.Unmarshal([]byte(text), message, json.RejectUnknownMembers(true)); err != nil {
			t.Errorf("%T: %v", message, err)
			continue
		}
		written, err := json.Marshal(message)
		if err != nil {
			t.Errorf("%T: %v", message, err)
		}
		var before, after any
		if err := json.Unmarshal([]byte(text), &before); err != nil {
			t.Fatal(err)
		}
		if err := json.Unmarshal(written, &after); err != nil || !reflect.DeepEqual(before, after) {
			t.Errorf("%T: got\n%s\nwant\n%s", message, written, text)
		}
	}
}

// Executors of the last release know an epoch for each partition, and a window for each node that has partitions. So they
// work for a leader that has all of them.
func TestExecutorsOfTheLastReleaseWorkForTheLeader(t *testing.T) {
	epochs := OneEpoch(10)
	for partition := range 64 {
		if epochs[partition] != 10 {
			t.Errorf("got epoch %d for partition %d, want 10", epochs[partition], partition)
		}
	}
	if got := DefaultPrefix.ExecSubject("e1", VerbAlive); got != "belfry.exec.e1.demand" {
		t.Errorf("got the subject %s for Alive, want belfry.exec.e1.demand", got)
	}
	var h Heartbeat
	err := json.Unmarshal([]byte(`{"version":1,"name":"e1","incarnation":"i1","pool":"default","slots":4,"busy":0,"python":"3.13.1","windows":{"n1":4},"held":[]}`), &h)
	if err != nil || h.Check() != nil || h.Version != Version || h.Windows["n1"] != 4 {
		t.Errorf("got heartbeat %+v, error %v, want a valid one with a window of 4 for n1", h, err)
	}
}
