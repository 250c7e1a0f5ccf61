package web_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/wait"
)

// subjects reads n events and returns the ids of their records.
func (e *events) subjects(n int) (got []string) {
	e.t.Helper()
	for range n {
		m, more := e.next()
		if !more {
			e.t.Fatalf("the stream ends after %v", got)
		}
		_, subject, _ := strings.Cut(m.data, `"subject":"`)
		got = append(got, subject[:strings.IndexByte(subject, '"')])
	}
	return got
}

func TestAStreamBeginsWithTheNextEvent(t *testing.T) {
	p := start(t)
	p.store("sci_old")
	stream := p.listen("/api/events")
	stream.lines.Scan() // wait until the stream has begun
	p.store("sci_new")
	if m, _ := stream.next(); m.id != "2" || m.data != `{"type":"belfry.item.completed","subject":"sci_new","entity":"item","seq":2,"place":"2.00000"}` {
		t.Errorf("the first event is %+v, want that of sci_new", m)
	}
}

func TestPlaceZeroIsWhereHistoryBegins(t *testing.T) {
	p := start(t)
	p.store("sci_1")
	p.store("sci_2")
	p.first.Store(2)
	if got := p.listen("/api/events?after=0&places=true").subjects(1); got[0] != "sci_2" {
		t.Errorf("the first event is of %v, want sci_2", got)
	}
}

// A browser that reconnects gets all events that it has missed.
func TestAReconnectedReaderMissesNoEvent(t *testing.T) {
	p := start(t)
	p.store("sci_1")
	p.store("sci_2", "sci_3", "sci_4")
	p.store("sci_5")
	for read := 1; read <= 4; read++ { // events before the connection breaks, also in the middle of a commit
		first := p.listen("/api/events?after=0")
		seen := first.subjects(read)
		_ = first.Body.Close()
		resumed := p.listen("/api/events?after=0", "Last-Event-ID", first.id)
		for seen[len(seen)-1] != "sci_5" {
			seen = append(seen, resumed.subjects(1)...)
		}
		_ = resumed.Body.Close()
		slices.Sort(seen)
		if got := strings.Join(slices.Compact(seen), " "); got != "sci_1 sci_2 sci_3 sci_4 sci_5" {
			t.Errorf("when the connection breaks after %d events, the reader gets %s, want all five", read, got)
		}
	}
}

// A reader that passes the place of an event gets exactly the next one, also within a commit. With places=true the
// place is the id, so browsers pass it by themselves. Otherwise the id stays a sequence.
func TestAReaderContinuesAfterThePlaceOfAnEvent(t *testing.T) {
	p := start(t)
	p.store("sci_1")
	p.store("sci_2", "sci_3", "run_3", "sci_4")
	p.store("sci_5")
	all := []string{"sci_1", "sci_2", "sci_3", "sci_4", "sci_5"}
	first := p.listen("/api/events?entity=item&after=0&places=true")
	for read := 1; read < len(all); read++ {
		m, _ := first.next()
		_, place, _ := strings.Cut(m.data, `"place":"`)
		if place = strings.TrimSuffix(place, `"}`); place != m.id {
			t.Errorf("the event %s has the id %s, want its place", m.data, m.id)
		}
		for _, resumed := range []*events{
			p.listen("/api/events?entity=item&places=true&after=" + place),
			p.listen("/api/events?entity=item&after=0", "Last-Event-ID", place),
		} {
			if got := resumed.subjects(len(all) - read); !slices.Equal(got, all[read:]) {
				t.Errorf("after %s the events are of %v, want %v", place, got, all[read:])
			}
			_ = resumed.Body.Close()
		}
		early := p.listen("/api/events?places=true&after=" + place) // the connection may break before the first event
		for early.lines.Scan() && !strings.HasPrefix(early.lines.Text(), "id: ") {
		}
		if early.lines.Text() != "id: "+place {
			t.Errorf("the stream after %s begins with %q, want its place", place, early.lines.Text())
		}
	}
	old := p.listen("/api/events?after=2.00001")
	for range 3 {
		if m, _ := old.next(); strings.Contains(m.id, ".") {
			t.Errorf("the event %+v has a place as id, want a sequence", m)
		}
	}
}

func TestFiltersSelectEvents(t *testing.T) {
	p := start(t)
	p.store("sci_a", "run_b", "sci_c")
	p.store("run_b", "sci_a")
	p.store("run_end", "sci_end")
	for query, want := range map[string]string{
		"entity=item":                       "sci_a sci_c sci_a sci_end",
		"entity=run":                        "run_b run_b run_end",
		"id=sci_a":                          "sci_a sci_a",
		"id=run_a":                          "sci_a sci_a", // the run of the item sci_a
		"entity=run&id=run_b":               "run_b run_b",
		"entity=item&id=sci_c":              "sci_c",
		"entity=run&verbs=failed,completed": "run_b run_b run_end",
	} {
		stream := p.listen("/api/events?after=0&" + query)
		if got := strings.Join(stream.subjects(len(strings.Fields(want))), " "); got != want {
			t.Errorf("with %s the events are of %s, want %s", query, got, want)
		}
		_ = stream.Body.Close()
	}
	// The last matching event of a commit has the id, so that a reader continues after the commit.
	stream := p.listen("/api/events?after=0&entity=run")
	if m, _ := stream.next(); m.id != "1" {
		t.Errorf("the event is %+v, want the id 1", m)
	}
}

// Else a reader of rare events takes its connection for dead, and reads the log again from where it began.
func TestAStreamHasHeartbeatsWhileOtherEventsHappen(t *testing.T) {
	p := startWith(t, 200*time.Millisecond)
	p.store("run_a")
	runs := p.listen("/api/events?entity=run")
	stream, heard := p.listen("/api/events?entity=item"), make(chan struct{})
	go func() {
		for began := ""; stream.lines.Scan(); {
			place, isPlace := strings.CutPrefix(stream.lines.Text(), "id: ")
			if isPlace && began != "" && place != began {
				close(heard) // the reader would resume there
				return
			} else if isPlace {
				began = place
			}
		}
	}()
	for began := time.Now(); time.Since(began) < wait.Timeout; {
		select {
		case <-heard:
			return
		default:
			p.store("run_a")
			runs.next()
		}
	}
	t.Errorf("the stream is silent for %v, want a heartbeat each 200ms", wait.Timeout)
}

func TestInvalidRequestsForEventsAreRefused(t *testing.T) {
	p := start(t)
	p.store("sci_a")
	for path, want := range map[string]string{
		"/api/events?after=2":      "the log ends at 1",
		"/api/events?after=x":      "not a position",
		"/api/events?after=1.x":    "not a position",
		"/api/events?places=1":     "use true or false",
		"/api/events?entity=cats":  "no events of",
		"/api/events?id=My+Report": "give the id of the record",
		"/api/events?verbs=done":   "no events of the kind",

		"/api/events?entitiy=run":            `there is no parameter \"entitiy\" here`,
		"/api/events?entity=run&entity=item": "entity is given 2 times",
		"/api/events?entity=run;id=run_1":    "the query cannot be read",
		"/api/changes?entity=run":            "there is no parameter",
	} {
		answer := p.request(http.MethodGet, path, "")
		if body := text(t, answer); answer.StatusCode != 400 || !strings.Contains(body, want) {
			t.Errorf("%s: the answer is %d %s, want 400 with %q", path, answer.StatusCode, body, want)
		}
	}
}

// nginx collects answers in a buffer, unless a header says otherwise.
func TestProxiesPassLiveEventsOnAtOnce(t *testing.T) {
	p := start(t)
	for _, path := range []string{"/api/events", "/api/changes"} {
		if h := p.listen(path).Header; h.Get("X-Accel-Buffering") != "no" || h.Get("Cache-Control") != "no-store" {
			t.Errorf("%s has the headers %v, want no buffering and no caching", path, h)
		}
	}
}

func TestPagesGetTheIDsOfChangedRecords(t *testing.T) {
	p := start(t)
	p.store("sci_a")
	page := p.listen("/api/changes")
	if m, _ := page.next(); m.id != "1" || m.data != `{"seq":1}` {
		t.Errorf("the first message is %+v, want the sequence 1", m)
	}
	p.store("sci_a", "sci_b")
	if m, _ := page.next(); m.id != "2" || m.data != `{"seq":2,"entities":{"item":{"count":2,"ids":["sci_a","sci_b"]}}}` {
		t.Errorf("the next message is %+v, want both items", m)
	}
}
