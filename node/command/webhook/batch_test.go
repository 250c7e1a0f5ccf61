package webhook_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/webhook"
)

func TestElementsBecomeMessages(t *testing.T) {
	for name, c := range map[string]struct{ each, subjectFrom, body, want string }{
		"each has its subject":          {"body", "body.t", `[{"t":"a"},{"t":"b"}]`, `s.a{"t":"a"} s.b{"t":"b"}`},
		"or that of the delivery":       {"body.a.b", "body.t", `{"t":"x","a":{"b":[{},{"t":"b"}]}}`, `s.x{} s.b{"t":"b"}`},
		"other values become objects":   {"body", "", `[7,[1]]`, `s{"value":7} s{"items":[1]}`},
		"an object is a batch of one":   {"body", "", `{"a":1}`, `s{"a":1}`},
		"a form has its list as a text": {"body.events", "", `events=%5B%7B%7D%5D`, `s{}`},
		"an empty body has no elements": {"body.events", "", ``, ``},
		"a missing list is refused":     {"body.events", "", `{"event":[{}]}`, `refused`},
	} {
		spec := eventlog.HookSpec{Subject: "s", Each: c.each, SubjectFrom: c.subjectFrom}
		elements, err := webhook.ReadBatch(spec, post(c.body, "Content-Type", "application/x-www-form-urlencoded"), "")

		var got []string
		for _, e := range elements {
			got = append(got, e.Message.Subject+string(e.Message.Data))
		}
		if err != nil {
			got = append(got, "refused")
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %v, %v", name, got, err)
		}
	}
}

func TestALongSubjectIsNotCopiedForEachElement(t *testing.T) {
	spec := eventlog.HookSpec{Subject: "s", Each: "body.e", SubjectFrom: "body.t"}
	elements, err := webhook.ReadBatch(spec, post(`{"t":"`+strings.Repeat("x", 20_000)+`","e":[{},{"t":"a"}]}`), "")
	if err != nil {
		t.Fatal(err)
	}

	if e := elements[0]; !api.Is(e.Err, api.Invalid) || len(e.Message.Subject) > api.SubjectLengthMax {
		t.Errorf("got %v, and a subject of %d bytes", e.Err, len(e.Message.Subject))
	}
	if err := elements[1].Err; err != nil {
		t.Errorf("the element with its own subject: %v", err)
	}
}

func TestOnlyRetriedElementsShareAnID(t *testing.T) {
	for name, c := range map[string]struct {
		vendor, first, second string
		events                int
	}{
		"an element in another batch":      {"", `"e":[{"id":1},{"id":2}]`, `"e":[{"id":2,"try":2},{"id":3}]`, 3},
		"equal elements without ids":       {"", `"e":[{},{}]`, `"e":[{},{}]`, 2},
		"the same list of another account": {"", `"of":1,"e":[{}]`, `"of":2,"e":[{}]`, 2},
		"an id of the whole delivery":      {"", `"id":1,"e":[{},{}]`, `"id":1,"try":2,"e":[{},{}]`, 2},
		"that id with another list":        {"", `"id":1,"e":[{"a":1}]`, `"id":1,"e":[{"a":2}]`, 2},
		"one id for two events of a batch": {"", `"e":[{"id":1},{"id":1,"a":2},{"id":1}]`, `"e":[{"id":1},{"id":1,"a":2}]`, 2},
		"Graph's equal notifications":      {"msgraph", `"e":[{}]`, `"e":[{}]`, 2},
	} {
		ids := map[string]bool{}
		for n, fields := range []string{c.first, c.second} {
			elements, _ := webhook.ReadBatch(eventlog.HookSpec{Each: "body.e", IDFrom: "body.id", Vendor: c.vendor}, post("{"+fields+"}"), strconv.Itoa(n))
			for _, e := range elements {
				ids[e.Message.ID] = true
			}
		}
		if len(ids) != c.events {
			t.Errorf("%s: got the ids %v, want %d", name, ids, c.events)
		}
	}
}

func TestBatchesAreRecognised(t *testing.T) {
	for body, want := range map[string]string{
		` [{}]`: "body", `{"value": [ {} ]}`: "body.value", `{"all":[{},{}]}`: "body.all",
		`{"lines":[{},{}]}`: "", `{"events":["push"]}`: "", `a=[1]`: "", `[]`: "",
	} {
		if got := webhook.BatchPlace(eventlog.HookSpec{SubjectFrom: "body.all.0.type"}, post(body)); got != want {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}
