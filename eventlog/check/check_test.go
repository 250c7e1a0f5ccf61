package check_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog/check"
)

// event returns an event of item sci_1 as JSON, like the stream has it.
func event(kind string, revision, prev int, at, data string) string {
	return fmt.Sprintf(`{"id":"c.%d.%d.%s","source":"/belfry/local","type":"belfry.item.%s","subject":"sci_1","time":"2026-01-01T00:00:%sZ","entity":"item","revision":%d,"prev":%d,"partition":%d,"data":%s}`,
		revision, prev, at, kind, at, revision, prev, check.Partition("sci_1"), data)
}

// log puts each event into a commit of its own.
func log(events ...string) []check.Commit {
	var commits []check.Commit
	for n, e := range events {
		commits = append(commits, check.Commit{Seq: uint64(n + 1), Subject: "belfry.events.local", Body: []byte("[" + e + "]")})
	}
	return commits
}

const (
	due      = `{"run_date_time":"2026-01-01T00:00:10Z"}`
	attempt1 = `{"run":"run_1","attempt":1,"executor":"local"}`
	attempt2 = `{"run":"run_1","attempt":2,"executor":"local"}`
	noData   = `{}`
)

// wantViolation fails unless the judge reports a violation with the text want, or none if want is "".
func wantViolation(t *testing.T, v *check.Verdict, want string) {
	t.Helper()
	var all []string
	for _, x := range v.Violations {
		all = append(all, x.String())
	}
	if got := strings.Join(all, "; "); want == "" && got != "" || !strings.Contains(got, want) {
		t.Errorf("the judge reports %q, want %q", got, want)
	}
}

// The judge reports each planted error of an item, and nothing in a valid log.
func TestTheJudge(t *testing.T) {
	created, claimed := event("created", 1, 0, "01", due), event("claimed", 2, 1, "10", attempt1)
	completed := event("completed", 3, 2, "11", attempt1)
	replace := func(s, old, replacement string) string { return strings.Replace(s, old, replacement, 1) }
	for name, c := range map[string]struct {
		log  []check.Commit
		want string
	}{
		"a valid log":                   {log(created, claimed, completed), ""},
		"a separated retry":             {log(created, claimed, event("interrupted", 3, 2, "11", `{"run":"run_1","attempt":1,"executor":"local","shared_by":95}`), event("claimed", 4, 3, "12", attempt2), event("interrupted", 5, 4, "13", `{"run":"run_1","attempt":2,"executor":"local","shared_by":10}`)), ""},
		"a retry among too many":        {log(created, claimed, event("interrupted", 3, 2, "11", `{"run":"run_1","attempt":1,"executor":"local","shared_by":95}`), event("claimed", 4, 3, "12", attempt2), event("interrupted", 5, 4, "13", `{"run":"run_1","attempt":2,"executor":"local","shared_by":11}`)), "R5"},
		"a valid retry":                 {log(created, claimed, event("interrupted", 3, 2, "11", attempt1), event("claimed", 4, 3, "12", attempt2), event("failed", 5, 4, "13", attempt2)), ""},
		"two events in one commit":      {log(created + "," + event("canceled", 2, 0, "02", noData)), ""},
		"a gap":                         {[]check.Commit{log(created)[0], {Seq: 3, Subject: "belfry.events.local", Body: []byte("[" + claimed + "]")}}, "L3"},
		"a wrong prev":                  {log(created, replace(claimed, `"prev":1`, `"prev":0`)), "L6"},
		"a wrong revision":              {log(created, replace(claimed, `"revision":2`, `"revision":3`)), "L6"},
		"a wrong partition":             {log(replace(created, `"partition":48`, `"partition":47`)), "L7"},
		"another node's lane":           {log(created, replace(claimed, "/belfry/local", "/belfry/other")), "L7"},
		"two open claims":               {log(created, claimed, event("claimed", 3, 2, "11", attempt2)), "C1"},
		"an early claim":                {log(created, event("claimed", 2, 1, "09", attempt1)), "C3"},
		"a claim after a cancel":        {log(created, event("canceled", 2, 1, "02", noData), event("claimed", 3, 2, "10", attempt1)), "R4"},
		"an end without a claim":        {log(created, event("completed", 2, 1, "11", attempt1)), "R1"},
		"the end of an earlier attempt": {log(created, claimed, event("interrupted", 3, 2, "11", attempt1), event("claimed", 4, 3, "12", attempt2), event("completed", 5, 4, "13", attempt1)), "R2"},
		"the end by another executor":   {log(created, claimed, replace(completed, `"executor":"local"`, `"executor":"other"`)), "R2"},
		"a skipped attempt":             {log(created, event("claimed", 2, 1, "10", attempt2)), "R3"},
		"two ends":                      {log(created, claimed, completed, event("failed", 4, 3, "12", attempt1)), "R4"},
		"a second creation":             {log(created, event("created", 2, 1, "02", due)), "again"},
		"an event of an unknown item":   {log(event("claimed", 1, 0, "10", attempt1)), "never created"},
		"an event twice":                {log(created, claimed, claimed), "stands twice"},
		"invalid JSON":                  {[]check.Commit{{Seq: 1, Body: []byte("{")}}, "not a JSON array"},
	} {
		t.Run(name, func(t *testing.T) {
			wantViolation(t, check.Log(c.log), c.want)
		})
	}
}

// The judge compares the journal of the functions with the claims, and reports what has not ended.
func TestTheJudgeOfJournals(t *testing.T) {
	valid := log(event("created", 1, 0, "01", due), event("claimed", 2, 1, "10", attempt1), event("completed", 3, 2, "11", attempt1))
	for name, c := range map[string]struct {
		log     []check.Commit
		journal map[string]int // how often each item ran
		want    string
	}{
		"one claim, one run":         {valid, map[string]int{"sci_1": 1}, ""},
		"one claim, two runs":        {valid, map[string]int{"sci_1": 2}, "R6"},
		"a completion without a run": {valid, nil, "R6"},
		"a run of an unknown item":   {valid, map[string]int{"sci_1": 1, "sci_2": 1}, "R6"},
		"an item that has not ended": {valid[:2], map[string]int{"sci_1": 1}, "R8"},
	} {
		t.Run(name, func(t *testing.T) {
			v := check.Log(c.log)
			v.Journal(c.journal)
			v.AllEnded()
			wantViolation(t, v, c.want)
		})
	}
}

// The same journal gives the same violations in the same order, so the first one is always the same.
func TestTheJudgeOfJournalsIsRepeatable(t *testing.T) {
	journal := map[string]int{}
	for n := range 20 {
		journal[fmt.Sprintf("sci_%02d", n)] = 1
	}
	v := check.New()
	v.Journal(journal)
	for n, x := range v.Violations {
		if want := fmt.Sprintf("sci_%02d", n); x.Subject != want {
			t.Fatalf("violation %d is about %s, want %s", n, x.Subject, want)
		}
	}
	if len(v.Violations) != len(journal) {
		t.Errorf("the judge reports %d violations, want %d", len(v.Violations), len(journal))
	}
}
