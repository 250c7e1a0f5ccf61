package eventlog_test

import (
	stdjson "encoding/json"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
)

func TestEveryTypeIsReadBack(t *testing.T) {
	want := samples()
	wantEvents(t, decode(t, encode(t, want...)), want)
	for _, e := range want {
		wantEvents(t, decode(t, encode(t, e)), []eventlog.Event{e})
	}
	wantEvents(t, decode(t, encode(t)), []eventlog.Event{})
}

// Each event is a valid CloudEvent 1.0, with the additional attributes of Belfry.
func TestCommitsAreCloudEvents(t *testing.T) {
	name := regexp.MustCompile(`^[a-z0-9]+$`)
	var batch []map[string]stdjson.RawMessage
	if err := stdjson.Unmarshal(encode(t, samples()...), &batch); err != nil {
		t.Fatal(err)
	}
	for i, e := range batch {
		want := samples()[i]
		for attribute, value := range e {
			if !name.MatchString(attribute) {
				t.Errorf("%s: CloudEvents do not allow the attribute name %q", want.Type(), attribute)
			}
			if attribute != "data" && strings.ContainsAny(string(value[:1]), "[{n") {
				t.Errorf("%s: attribute %s is %s, want a string, a number or a boolean", want.Type(), attribute, value)
			}
		}
		for attribute, value := range map[string]any{
			"specversion": "1.0", "id": want.ID, "source": "/belfry/n1", "type": string(want.Type()), "subject": want.Subject,
			"time": "2025-06-15T15:06:40.000Z", "datacontenttype": "application/json",
			"entity": string(want.Entity), "revision": want.Revision, "prev": want.Prev, "partition": want.Partition,
			"actor": "admin", "cause": want.Cause,
		} {
			expect, err := stdjson.Marshal(value)
			if err != nil {
				t.Fatal(err)
			}
			if string(e[attribute]) != string(expect) {
				t.Errorf("%s: %s is %s, want %s", want.Type(), attribute, e[attribute], expect)
			}
		}
		if len(e["data"]) < 2 || e["data"][0] != '{' {
			t.Errorf("%s: data is %s, want an object", want.Type(), e["data"])
		}
	}
}

// The data of events about an attempt begins with run, attempt, scheduled_for and executor.
func TestEventsNameTheirRun(t *testing.T) {
	for _, e := range samples() {
		switch e.Data.(type) {
		case *eventlog.Claimed, *eventlog.Canceled, *eventlog.Interrupted, *eventlog.RetryScheduled,
			*eventlog.Completed, *eventlog.Failed:
			commit := string(encode(t, e))
			if !strings.Contains(commit, `"data":{"run":"run_01jxs7e8000000000000000002","attempt":2,"scheduled_for":"2025-06-15T15:06:40.000Z","executor":"n1"`) {
				t.Errorf("the data of %s does not begin with the attempt: %s", e.Type(), commit)
			}
		}
	}
}

func TestUnknownFieldsAreIgnored(t *testing.T) {
	for _, e := range samples() {
		if _, updated := e.Data.(*eventlog.Updated); updated {
			continue // Decode keeps them, and Apply ignores them
		}
		commit := string(encode(t, e))
		extended := strings.Replace(commit, `"data":{`, `"later":{"a":[1,{}]},"laterstill":"x","data":{"later":{"a":[1,{}]},"later_still":null,`, 1)
		extended = strings.Replace(extended, `null,}`, `null}`, 1) // a type without fields
		if extended == commit {
			t.Fatalf("there is no data to add fields to: %s", commit)
		}
		wantEvents(t, decode(t, []byte(extended)), []eventlog.Event{e})
	}
}

func TestDecodeNamesAnUnknownType(t *testing.T) {
	commit := strings.Replace(string(encode(t, samples()...)), "belfry.item.claimed", "belfry.item.teleported", 1)
	_, err := eventlog.Decode([]byte(commit))
	if err == nil || !strings.Contains(err.Error(), `"belfry.item.teleported"`) || !strings.Contains(err.Error(), "later") {
		t.Errorf("got %v, want an error that names the type and asks for a later version", err)
	}
}

func TestDecodeRejectsInvalidCommits(t *testing.T) {
	event := string(encode(t, samples()[0]))
	for _, body := range []string{
		``, ` `, `{`, `{}`, `[`, `[1]`, `["a"]`, `[[]]`, `[{}]`, `"a"`, `x`, event[1 : len(event)-1], event + "x", event[:len(event)-2] + "]",
		strings.Replace(event, `"revision":1`, `"revision":-1`, 1),
		strings.Replace(event, `"revision":1`, `"revision":"1"`, 1),
		strings.Replace(event, `"time":"2`, `"time":"x`, 1),
		strings.Replace(event, `"timeout":"1m30s"`, `"timeout":"soon"`, 1),
		strings.Replace(event, `"data":{`, `"data":[],"x":{`, 1),
	} {
		if events, err := eventlog.Decode([]byte(body)); err == nil {
			t.Errorf("got %+v, want an error for\n%s", events, body)
		}
	}
}

// specialStrings returns strings that JSON must escape, and some that are not UTF-8.
func specialStrings() []string {
	return []string{
		"", " ", `"`, `\`, `\"`, `"}],[{"`, "\x00", "\x01\x1f\x7f", "\b\f\n\r\t", "\u2028\u2029", "<script>&amp;</script>",
		"é ü ß 中文 Здравствуй", "🔔🔔", "\U0010FFFF", "\ufeff", "\ufffd", "e\u0301", "\xff", "a\xc3\x28b", "\xed\xa0\x80", "\xf0\x9f\x94", `\u0000`, `\ud800`, `null`,
		strings.Repeat("x", 100_000),
	}
}

func TestSpecialCharactersAreEscaped(t *testing.T) {
	for _, s := range specialStrings() {
		want := string([]rune(s)) // invalid UTF-8 becomes U+FFFD
		event := func(s string) eventlog.Event {
			return eventlog.Event{
				ID: s, Source: s, Subject: s, Time: noon, Entity: eventlog.EntityFunction, Actor: s, Cause: s, CauseIndex: -1,
				Data: &eventlog.FunctionCreated{Name: s, FunctionSpec: eventlog.FunctionSpec{Code: s, Pool: s, OnExecutorLoss: eventlog.Loss(s)}},
			}
		}
		commit := encode(t, event(s))
		if !utf8.Valid(commit) || !stdjson.Valid(commit) || jsontext.Value(commit).Kind() != '[' {
			t.Errorf("%.40q makes an invalid commit: %.300q", s, commit)
		}
		wantEvents(t, decode(t, commit), []eventlog.Event{event(want)})
	}
}

// Encode removes spaces and needless escapes from JSON, and rejects invalid JSON.
func TestDataKeepsItsValue(t *testing.T) {
	for in, want := range map[string]string{
		`{}`: `{}`, ` { "a" : [ 1 , 2 ] } `: `{"a":[1,2]}`, `{"b":1,"a":1.50,"a2":1e400,"a3":-0}`: `{"b":1,"a":1.50,"a2":1e400,"a3":-0}`,
		`{"s":"\u2028\ud83d\udd14é\/"}`: "{\"s\":\"\u2028🔔é/\"}", `null`: `null`, `"x"`: `"x"`, `12345678901234567890`: `12345678901234567890`,
	} {
		e := eventlog.Event{CauseIndex: -1, Time: noon, Entity: eventlog.EntityItem, Data: &eventlog.Completed{Result: jsontext.Value(in)}}
		got := decode(t, encode(t, e))[0].Data.(*eventlog.Completed).Result
		if string(got) != want {
			t.Errorf("%s became %s, want %s", in, got, want)
		}
	}
	for _, in := range []string{`{`, `{"a":1}}`, `nul`, `{"a":1,}`, "\"\n\""} {
		e := eventlog.Event{Time: noon, Subject: "sci_1", Data: &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{Data: jsontext.Value(in)}}}
		if _, err := eventlog.Encode(&e); err == nil || !strings.Contains(err.Error(), "sci_1") {
			t.Errorf("%s: got %v, want an error that names the entity", in, err)
		}
	}
}

func TestEqualEventsHaveEqualBytes(t *testing.T) {
	fields := eventlog.UserFields{}
	for i := range 50 {
		fields[fmt.Sprint("field", i)] = jsontext.Value("1")
	}
	e := eventlog.Event{Time: noon, Data: &eventlog.UserCreated{Fields: fields}}
	first := encode(t, e)
	for range 10 {
		if again := encode(t, e); !slices.Equal(again, first) {
			t.Fatalf("the same event is encoded as\n%s\nand\n%s", first, again)
		}
	}
}

func TestTimesHaveMilliseconds(t *testing.T) {
	for in, want := range map[eventlog.Time]string{
		1: "1970-01-01T00:00:00.001Z", -1: "1969-12-31T23:59:59.999Z", noon: "2025-06-15T15:06:40.000Z", later: "2025-06-15T15:12:40.123Z",
		253_402_300_799_999: "9999-12-31T23:59:59.999Z", 951_782_400_010: "2000-02-29T00:00:00.010Z",
	} {
		commit := encode(t, eventlog.Event{Time: in, Entity: eventlog.EntityItem, Data: &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{RunDateTime: in}}})
		if n := strings.Count(string(commit), `"`+want+`"`); n != 2 {
			t.Errorf("%d: %s is %d times in %s, want 2", in, want, n, commit)
		}
		if got := decode(t, commit)[0]; got.Time != in || got.Data.(*eventlog.ItemCreated).RunDateTime != in {
			t.Errorf("%d was read back as %d", in, got.Time)
		}
	}
}

// DecodeOf returns only the events of one record.
func TestDecodeOf(t *testing.T) {
	all := samples()
	var want []eventlog.Event
	for _, e := range all {
		if e.Subject == "sci_01jxs7e8000000000000000002" {
			want = append(want, e)
		}
	}
	got, err := eventlog.DecodeOf(encode(t, all...), "sci_01jxs7e8000000000000000002")
	if err != nil {
		t.Fatal(err)
	}
	wantEvents(t, got, want)
	if got, err := eventlog.DecodeOf(encode(t, all...), "sci_other"); len(got) > 0 || err != nil {
		t.Errorf("got %d events of an unknown record, %v, want none", len(got), err)
	}
	// It ignores unknown types of other records.
	newer := strings.ReplaceAll(string(encode(t, all...)), "belfry.node.opened", "belfry.node.teleported")
	if got, err = eventlog.DecodeOf([]byte(newer), "sci_01jxs7e8000000000000000002"); err != nil {
		t.Fatal(err)
	}
	wantEvents(t, got, want)
	// It ignores events of other records that contain the id.
	if got, err = eventlog.DecodeOf(encode(t, all...), "fun_01jxs7e8000000000000000001"); err != nil || len(got) != 21 {
		t.Errorf("got %d events, %v, want the function's own 21", len(got), err)
	}
}

func TestTheLargestEventFitsACommit(t *testing.T) {
	e := samples()[0]
	encoded, err := eventlog.Encode(&e)
	if err != nil {
		t.Fatal(err)
	}
	e.Data.(*eventlog.FunctionCreated).Code += strings.Repeat("x", eventlog.EventBytesMax-len(encoded))
	e.Prev = 1<<64 - 1
	if commit := encode(t, e); len(commit) > eventlog.CommitBytesMax {
		t.Errorf("the commit has %d bytes, want at most %d", len(commit), eventlog.CommitBytesMax)
	}
}

// Split returns the elements of a commit, even if they are not events.
func TestSplit(t *testing.T) {
	raw, err := eventlog.Split([]byte(` [ {"type":"any"} , 7 ] `))
	if err != nil || len(raw) != 2 || string(raw[0]) != `{"type":"any"}` || string(raw[1]) != `7` {
		t.Errorf("got %s, %v, want both elements", raw, err)
	}
}

// Decode never panics. Events that it reads stay the same when they are encoded and decoded again.
func FuzzDecode(f *testing.F) {
	f.Add(encode(f, samples()...))
	for _, e := range samples() {
		f.Add(encode(f, e))
	}
	for _, s := range []string{`[{"type":"belfry.node.opened","time":"9999-12-31T23:59:59-23:59","data":{}}]`, ``, `[]`, `[{}]`, `[null]`, `[{"type":"belfry.item.created"}]`, "[{\"a\":\"\xff\"}]"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, commit []byte) {
		events, err := eventlog.Decode(commit)
		if err != nil {
			return
		}
		first := make([]eventlog.Encoded, len(events))
		before := make([]uint64, len(events))
		for i := range events {
			if first[i], err = eventlog.Encode(&events[i]); err != nil {
				return // Decode accepts more than Encode, such as an absent result
			}
			before[i] = events[i].Before()
		}
		written := eventlog.AppendCommit(nil, first, before)
		again, err := eventlog.Decode(written)
		if err != nil {
			t.Fatalf("%q\nwas decoded and encoded as\n%q\nwhich cannot be decoded: %v", commit, written, err)
		}
		for i := range again {
			second, err := eventlog.Encode(&again[i])
			if err != nil || string(second) != string(first[i]) {
				t.Fatalf("an event is encoded as\n%q\nthen as\n%q, %v", first[i], second, err)
			}
		}
	})
}

func TestFieldsOfPayloadsAreSnakeCase(t *testing.T) {
	name := regexp.MustCompile(`^[a-z][a-z0-9_]*$`)
	for _, e := range samples() {
		data, err := json.Marshal(e.Data)
		if err != nil {
			t.Fatal(err)
		}
		var fields map[string]jsontext.Value
		if err := json.Unmarshal(data, &fields); err != nil {
			t.Fatal(err)
		}
		for field := range fields {
			if !name.MatchString(field) {
				t.Errorf("%s: field %q is not in snake_case", e.Type(), field)
			}
		}
	}
}
