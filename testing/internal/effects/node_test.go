package effects_test

import (
	"encoding/json/v2"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// fields are the body of a request.
type fields = map[string]any

// node is a real node whose functions write to a journal.
type node struct {
	t       *testing.T
	process *cluster.Process
	client  *client.Client
	dir     string // contains the journal and the flags
}

// preamble gives a function note(x), which adds a line to the journal, and flag(name), which node.setFlag makes true.
const preamble = `import os, time, valstorm
DIR = %q
def note(x):
    with open(DIR + "/journal", "ab", buffering=0) as journal:
        journal.write(f"{x}\n".encode())
    return x
def flag(name):
    return os.path.exists(DIR + "/" + name)
def await_flag(name):
    while not flag(name):
        time.sleep(0.01)
`

// startNode runs "belfry up" with further flags.
func startNode(t *testing.T, args ...string) *node {
	t.Helper()
	return startProgram(t, cluster.Binary(t), args...)
}

// startProgram is startNode for another program, such as cluster.QuickCuts.
func startProgram(t *testing.T, program string, args ...string) *node {
	t.Helper()
	n := &node{t: t, dir: t.TempDir(), process: cluster.New(t, args...)}
	n.must(os.WriteFile(n.journalPath(), nil, 0o600))

	n.process.Program = program
	n.process.Start()
	n.client = n.process.Client(api.Admin)

	return n
}

func (n *node) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// try sends a request, such as "run.get", and decodes its response.
func try[T any](n *node, operation string, request fields) (T, error) {
	var response T
	entity, verb, _ := strings.Cut(operation, ".")

	raw, err := n.client.Ask(wait.Context(n.t), entity, verb, request)
	if err != nil {
		return response, fmt.Errorf("%s: %w", operation, err)
	}

	err = json.Unmarshal(raw, &response)
	return response, err
}

// ask is try for a request that must succeed.
func ask[T any](n *node, operation string, request fields) T {
	n.t.Helper()
	response, err := try[T](n, operation, request)
	n.must(err)
	return response
}

// do is ask without the response.
func (n *node) do(operation string, request fields) {
	n.t.Helper()
	ask[any](n, operation, request)
}

// code returns a function with this body. Its parameter is n.
func (n *node) code(body string) string {
	indented := "    " + strings.ReplaceAll(strings.TrimSpace(body), "\n", "\n    ")
	return fmt.Sprintf(preamble, n.dir) + "def execute(current_user, n=None, **kwargs):\n" + indented + "\n"
}

// function stores a function with this body.
func (n *node) function(name, body string, settings ...fields) {
	n.t.Helper()
	n.do("function.create", merged(fields{"name": name, "code": n.code(body)}, settings...))
}

// item creates an item that is due at once, with a value for n. It returns the id of the item's run.
func (n *node) item(function string, value any, settings ...fields) string {
	n.t.Helper()
	request := merged(fields{"name": function, "function": function, "after": "0s", "data": fields{"n": value}}, settings...)
	return eventlog.RunOfItem(ask[api.Meta](n, "item.create", request).ID)
}

func merged(base fields, more ...fields) fields {
	all := maps.Clone(base)
	for _, m := range more {
		maps.Copy(all, m)
	}
	return all
}

// awaitRun returns a run as soon as it exists and meets a condition.
func (n *node) awaitRun(id, condition string, meets func(api.Run) bool) (run api.Run) {
	n.t.Helper()
	wait.Until(n.t, id+" "+condition, func() bool {
		var err error
		run, err = try[api.Run](n, "run.get", fields{"id": id})
		return err == nil && meets(run)
	})
	return run
}

func (n *node) awaitEnd(id string) api.Run {
	n.t.Helper()
	return n.awaitRun(id, "has ended", hasEnded)
}

func hasEnded(run api.Run) bool { return run.Status != api.Queued && run.Status != api.Processing }

func (n *node) journalPath() string { return filepath.Join(n.dir, "journal") }

// notes returns the complete lines of the journal.
func (n *node) notes() []string {
	n.t.Helper()
	raw, err := os.ReadFile(n.journalPath())
	n.must(err)

	lines := strings.Split(string(raw), "\n")
	return lines[:len(lines)-1]
}

func (n *node) setFlag(name string) {
	n.t.Helper()
	n.must(os.WriteFile(filepath.Join(n.dir, name), nil, 0o600))
}

// checkLog reports the errors that the node has logged since its last start.
func (n *node) checkLog() {
	for line := range strings.Lines(n.process.Stderr()) {
		if strings.Contains(line, "level=ERROR") {
			n.t.Errorf("the node has logged: %s", line)
		}
	}
}
