package effects_test

import (
	"cmp"
	"encoding/json/v2"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// journalLine is something that a function or the operator did. The operator's lines have no Run.
type journalLine struct {
	Epoch int    `json:"epoch"`
	MS    int64  `json:"ms"`
	What  string `json:"what"`
	Value string `json:"value"`

	Work     string `json:"work"`
	Task     string `json:"task"`
	Group    string `json:"group"`
	Run      string `json:"run"`
	Attempt  int    `json:"attempt"`
	Function string `json:"function"`
	Count    int    `json:"count"`
	Due      string `json:"due"`
	Zone     string `json:"zone"`
	User     string `json:"user"`
}

// root is the name of the work that has called the line's work, directly or not.
func (l journalLine) root() string {
	root, _, _ := strings.Cut(l.Work, "/")
	return root
}

// note adds a line of the operator to the journal.
func (m *model) note(what, value string) {
	line, err := json.Marshal(journalLine{Epoch: m.epoch, MS: time.Now().UnixMilli(), What: what, Value: value})
	m.node.must(err)

	file, err := os.OpenFile(m.node.journalPath(), os.O_WRONLY|os.O_APPEND, 0)
	m.node.must(err)
	defer file.Close()

	_, err = file.Write(append(line, '\n'))
	m.node.must(err)
}

// journal returns all lines. A worker outlives its killed node for a moment, so its last lines count as before the kill.
func (m *model) journal() []journalLine {
	notes := m.node.notes()
	lines := make([]journalLine, len(notes))
	for n, text := range notes {
		m.node.must(json.Unmarshal([]byte(text), &lines[n]))
	}

	slices.SortStableFunc(lines, func(a, b journalLine) int { return cmp.Compare(a.Epoch, b.Epoch) })
	return lines
}

// change sends a request and notes it. It returns false if Belfry refuses with one of the codes.
func change[T any](m *model, operation string, request fields, codes ...api.Code) (T, bool) {
	m.t.Helper()
	body, err := json.Marshal(request, json.Deterministic(true))
	m.node.must(err)
	m.note(operation, string(body[:min(len(body), 1000)]))

	response, err := try[T](m.node, operation, request)
	if slices.ContainsFunc(codes, func(code api.Code) bool { return api.Is(err, code) }) {
		m.note("refused", err.Error())
		return response, false
	}

	m.node.must(err)
	return response, true
}

// do is change without the response.
func (m *model) do(operation string, request fields, codes ...api.Code) bool {
	m.t.Helper()
	_, accepted := change[any](m, operation, request, codes...)
	return accepted
}

// listRuns returns the runs that a filter selects, the oldest first, and remembers them.
func (m *model) listRuns(filter fields) []api.Run {
	runs := m.listAll("run.list", merged(filter, fields{"data": true}))
	for _, run := range runs {
		m.runs[run.ID] = run
	}
	return runs
}

// listJobs is listRuns with the items that have no run yet. It reads the items first, so it misses none that starts meanwhile.
func (m *model) listJobs(filter fields) []api.Run {
	items := m.listAll("item.list", filter)
	jobs := m.listRuns(filter)

	for _, item := range items {
		item.ID = eventlog.RunOfItem(item.ID)
		if !slices.ContainsFunc(jobs, func(run api.Run) bool { return run.ID == item.ID }) {
			m.runs[item.ID] = item
			jobs = append(jobs, item)
		}
	}
	return jobs
}

func (m *model) listAll(operation string, filter fields) (all []api.Run) {
	request := merged(filter, fields{"limit": 1000})
	for {
		page := ask[api.Page[api.Run]](m.node, operation, request)
		all = append(all, page.Records...)
		if page.Next == "" {
			slices.SortFunc(all, func(a, b api.Run) int { return cmp.Compare(a.ID, b.ID) })
			return all
		}
		request["cursor"] = page.Next
	}
}

// inputOf returns the work and the group that a run's data names.
func (m *model) inputOf(run api.Run) (input journalLine) {
	if len(run.Data) > 0 {
		m.node.must(json.Unmarshal(run.Data, &input))
	}
	return input
}

// workNamed returns accepted work. For other names, such as those of calls, it returns empty work.
func (m *model) workNamed(name string) *modelWork {
	for _, w := range m.work {
		if w.name == name {
			return w
		}
	}
	return &modelWork{}
}

func (m *model) workOf(run api.Run) *modelWork { return m.workNamed(m.inputOf(run).Work) }

func targetName(run api.Run) string { return run.Function.Name + run.Automation.Name }
