package membership

import (
	"bytes"
	"errors"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
)

// Each command changes the state as said, or is refused and changes nothing.
func TestCommands(t *testing.T) {
	n1 := Member{Name: "n1", Raft: "127.0.0.1:1", NATS: "nats://127.0.0.1:2", HTTP: "127.0.0.1:3", Version: "1"}
	moved := n1
	moved.Raft = "127.0.0.1:9"
	of := func(members ...Member) map[string]Member {
		all := make(map[string]Member)
		for _, m := range members {
			all[m.Name] = m
		}
		return all
	}
	creating := Stream{ID: "a", Phase: PhaseCreating}
	created := Stream{ID: "a", Phase: PhaseCreated}
	brings := n1
	brings.Stream = "a"
	brought := Stream{ID: "a", Phase: PhaseCreating, From: "n1"}
	at7 := Stream{ID: "a", Phase: PhaseCreated, LowWater: 7}

	for _, test := range []struct {
		name    string
		given   State
		when    command
		then    State
		refused string
	}{
		{"a first member", State{}, putMember{n1}, State{Members: of(n1)}, ""},
		{"a member changes its address", State{Members: of(n1)}, putMember{moved}, State{Members: of(moved)}, ""},
		{"a member without a name", State{}, putMember{}, State{}, "member name"},
		{"the first intent wins", State{}, intendStream{"a"}, State{Stream: creating}, ""},
		{"the second intent changes nothing", State{Stream: creating}, intendStream{"b"}, State{Stream: creating}, ""},
		{"an intent after creation changes nothing", State{Stream: at7}, intendStream{"b"}, State{Stream: at7}, ""},
		{"an intent without an id", State{}, intendStream{""}, State{}, "needs an id"},
		{"a founder brings the stream", State{}, foundCluster{ID: "c", Members: []Member{brings}}, State{ID: "c", Members: of(brings), Stream: brought}, ""},
		{"a member that joins later brings no stream", State{ID: "c"}, putMember{brings}, State{ID: "c", Members: of(brings)}, ""},
		{"an intent changes nothing if a founder has brought a stream", State{Stream: brought}, intendStream{"b"}, State{Stream: brought}, ""},
		{"the stream is created", State{Stream: creating}, streamCreated{"a"}, State{Stream: created}, ""},
		{"a second creation keeps the low-water mark", State{Stream: at7}, streamCreated{"a"}, State{Stream: at7}, ""},
		{"creation of another stream", State{Stream: creating}, streamCreated{"b"}, State{Stream: creating}, `the stream is "a", not "b"`},
		{"creation without an intent", State{}, streamCreated{"a"}, State{}, `the stream is "", not "a"`},
		{"creation without an id or an intent", State{}, streamCreated{""}, State{}, `the stream is ""`},
		{"the low-water mark rises", State{Stream: created}, raiseLowWater{ID: "a", Seq: 7}, State{Stream: at7}, ""},
		{"the low-water mark never falls", State{Stream: at7}, raiseLowWater{ID: "a", Seq: 3}, State{Stream: at7}, ""},
		{"a member that has given up its copy has no progress", State{Stream: at7, Members: map[string]Member{"n1": {}}, Progress: map[string]Progress{"n1": {"g", 6}}},
			raiseLowWater{"a", 3, map[string]Progress{"n1": {}}},
			State{Stream: at7, Members: map[string]Member{"n1": {}}, Progress: map[string]Progress{"n1": {}}}, ""},
		{"the progress of members never falls, and that of other nodes is ignored", State{Stream: at7, Members: map[string]Member{"n1": {}}, Progress: map[string]Progress{"n1": {"g", 6}}},
			raiseLowWater{"a", 3, map[string]Progress{"n1": {"g", 2}, "n2": {"g", 1}}},
			State{Stream: at7, Members: map[string]Member{"n1": {}}, Progress: map[string]Progress{"n1": {"g", 6}}}, ""},
		{"a low-water mark for another stream", State{Stream: at7}, raiseLowWater{ID: "b", Seq: 9}, State{Stream: at7}, `not "b"`},
		{"a low-water mark before the stream is created", State{Stream: creating}, raiseLowWater{ID: "a", Seq: 9}, State{Stream: creating}, "not created yet"},
	} {
		t.Run(test.name, func(t *testing.T) {
			machine := &fsm{state: test.given.clone()}
			got := apply(t, machine, test.when)
			if test.refused == "" && got.err != nil {
				t.Fatalf("got error %v, want none", got.err)
			}
			if test.refused != "" && (!errors.Is(got.err, ErrRefused) || !strings.Contains(got.err.Error(), test.refused)) {
				t.Fatalf("got error %v, want ErrRefused with %q", got.err, test.refused)
			}
			if got.err == nil && got.stream != test.then.Stream {
				t.Fatalf("got stream %+v, want %+v", got.stream, test.then.Stream)
			}
			if state := machine.State(); !reflect.DeepEqual(state, test.then) {
				t.Fatalf("got state %+v, want %+v", state, test.then)
			}
		})
	}
}

// apply encodes the command, as the log holds it, and applies it.
func apply(t *testing.T, machine *fsm, c command) result {
	t.Helper()
	data, err := encode(c)
	if err != nil {
		t.Fatal(err)
	}
	return machine.Apply(&raft.Log{Index: machine.applied + 1, Data: data}).(result)
}

func TestUnknownCommandsAreRefusedAndChangeNothing(t *testing.T) {
	machine := new(fsm)
	apply(t, machine, intendStream{"a"})
	before := machine.State()
	for _, data := range []string{
		"", "nonsense", "[]",
		`{"v":1,"type":"put_moon","body":{}}`,
		`{"v":2,"type":"intend_stream","body":{"id":"b"}}`,
		`{"v":1,"type":"raise_low_water","body":{"id":"a","seq":-1}}`,
	} {
		got := machine.Apply(&raft.Log{Index: machine.applied + 1, Data: []byte(data)}).(result)
		if !errors.Is(got.err, ErrRefused) {
			t.Errorf("%q: got %v, want ErrRefused", data, got.err)
		}
	}
	if after := machine.State(); !reflect.DeepEqual(after, before) {
		t.Fatalf("got state %+v, want an unchanged %+v", after, before)
	}
}

func TestSnapshotRoundTripIsDeterministic(t *testing.T) {
	commands := []command{
		putMember{Member{Name: "b"}},
		putMember{Member{Name: "a", HTTP: "x"}},
		intendStream{"s"}, streamCreated{"s"}, raiseLowWater{ID: "s", Seq: 12},
	}
	var snapshots [2][]byte
	for i := range snapshots {
		machine := new(fsm)
		for j := range commands {
			if i == 1 && j < 2 { // the members in the other order
				j = 1 - j
			}
			apply(t, machine, commands[j])
		}
		snapshots[i] = persist(t, machine)
	}
	if !bytes.Equal(snapshots[0], snapshots[1]) {
		t.Fatalf("the same state has two snapshots:\n%s and\n%s", snapshots[0], snapshots[1])
	}

	restored := new(fsm)
	apply(t, restored, putMember{Member{Name: "stale"}})
	if err := restored.Restore(io.NopCloser(bytes.NewReader(snapshots[0]))); err != nil {
		t.Fatal(err)
	}
	if again := persist(t, restored); !bytes.Equal(again, snapshots[0]) {
		t.Fatalf("snapshot of the restored state:\n%s, want\n%s", again, snapshots[0])
	}
}

// A snapshot that cannot be read is refused, and changes nothing.
func TestRestoreRefusesAnUnreadableSnapshot(t *testing.T) {
	for _, from := range []string{"", "{", `{"version":0,"state":{}}`, `{"version":3,"state":{}}`} {
		machine := new(fsm)
		apply(t, machine, intendStream{"a"})
		if err := machine.Restore(io.NopCloser(strings.NewReader(from))); err == nil {
			t.Errorf("Restore(%q) returned no error", from)
		}
		if machine.State().Stream.ID != "a" {
			t.Errorf("Restore(%q) changed the state", from)
		}
	}
}

func TestStateIsACopy(t *testing.T) {
	machine := new(fsm)
	apply(t, machine, putMember{Member{Name: "a"}})
	machine.State().Members["b"] = Member{Name: "b"}
	if n := len(machine.State().Members); n != 1 {
		t.Fatalf("got %d members after a change of the returned state, want 1", n)
	}
}

// Stored logs hold commands in this form, so it must never change.
func TestEncodedCommands(t *testing.T) {
	for _, test := range []struct {
		command command
		wire    string
	}{
		{putMember{Member{Name: "n1", Raft: "r", NATS: "n", HTTP: "h", Version: "v"}}, `{"v":1,"type":"put_member","body":{"name":"n1","raft":"r","nats":"n","http":"h","version":"v"}}`},
		{intendStream{"a"}, `{"v":1,"type":"intend_stream","body":{"id":"a"}}`},
		{streamCreated{"a"}, `{"v":1,"type":"stream_created","body":{"id":"a"}}`},
		{raiseLowWater{ID: "a", Seq: 7}, `{"v":1,"type":"raise_low_water","body":{"id":"a","seq":7}}`},
	} {
		data, err := encode(test.command)
		if err != nil || string(data) != test.wire {
			t.Errorf("encoded as %s, error %v, want %s", data, err, test.wire)
		}
		back, err := decode([]byte(test.wire))
		if err != nil || !reflect.DeepEqual(back, test.command) {
			t.Errorf("%s: decoded as %+v, error %v, want %+v", test.wire, back, err, test.command)
		}
	}
}

// The logs and snapshots of earlier releases can be read. They have a plan of partitions, and how far each member had
// Raft's log.
func TestTheStateOfEarlierReleasesIsRead(t *testing.T) {
	want := State{
		ID: "c", Members: map[string]Member{"n1": {Name: "n1", Raft: "r", Instance: "i", Start: "s"}},
		Stream: Stream{ID: "a", Phase: PhaseCreated, LowWater: 7}, Progress: map[string]Progress{"n1": {"g", 6}},
	}
	replayed := new(fsm)
	for n, entry := range []string{
		`{"v":1,"type":"found","body":{"id":"c","members":[{"name":"n1","raft":"r","nats":"","http":"","version":"","instance":"i","start":"s"}]}}`,
		`{"v":1,"type":"put_plan","body":{"plan":["n1","n1"]}}`,
		`{"v":1,"type":"intend_stream","body":{"id":"a"}}`,
		`{"v":1,"type":"stream_created","body":{"id":"a"}}`,
		`{"v":1,"type":"raise_low_water","body":{"id":"a","seq":7,"had":{"n1":{"raft":5,"log":"g","entry":6}}}}`,
	} {
		if got := replayed.Apply(&raft.Log{Index: uint64(n + 1), Data: []byte(entry)}).(result); got.err != nil {
			t.Errorf("%s: got error %v", entry, got.err)
		}
	}
	restored := new(fsm)
	noError(t, restored.Restore(io.NopCloser(strings.NewReader(`{"version":2,"state":{"id":"c","members":{"n1":{"name":"n1","raft":"r","nats":"","http":"","version":"","instance":"i","start":"s"}},`+
		`"plan":["n1","n1"],"stream":{"id":"a","phase":"created","low_water":7},"had":{"n1":{"raft":5,"log":"g","entry":6}}}}`))))
	for _, machine := range []*fsm{replayed, restored} {
		if got := machine.State(); !reflect.DeepEqual(got, want) {
			t.Errorf("got state %+v, want %+v", got, want)
		}
	}
}

// persist returns the snapshot of a state machine.
func persist(t *testing.T, machine *fsm) []byte {
	t.Helper()
	s, err := machine.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	sink := new(memorySink)
	if err := s.Persist(sink); err != nil {
		t.Fatal(err)
	}
	s.Release()
	return sink.Bytes()
}

type memorySink struct{ bytes.Buffer }

func (*memorySink) ID() string    { return "memory" }
func (*memorySink) Cancel() error { return nil }
func (*memorySink) Close() error  { return nil }
