//go:build linux

package chaos

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// killedNode is the data of a node that was killed.
type killedNode struct {
	dir     string            // its data directory
	earlier string            // an earlier copy of dir
	commits []check.Commit    // its log
	records map[string]string // its records as JSON, by id
}

// newKilledNode runs items on a node, stops it, runs more items and kills it. So its data directory has a store, and
// a log that may go on after its last save.
func newKilledNode(t *testing.T) *killedNode {
	t.Helper()
	p := cluster.New(t)
	p.Start()
	c, file := p.Client(api.Admin), filepath.Join(t.TempDir(), "journal")
	name := "journal"
	// The output is too long for the event, so the node stores it in the stream of logs.
	source := strings.Replace(cluster.JournalCode, "    return", "    print('x' * 6000)\n    return", 1)
	if _, err := c.Functions().Create(t.Context(), api.FunctionInput{Name: &name, Code: &source}); err != nil {
		t.Fatal(err)
	}
	data := fmt.Appendf(nil, `{"journal":%q,"note":%q}`, file, strings.Repeat("x", 2000))
	work := func() {
		for n := range 40 {
			due := []string{"2020-01-01T00:00:00Z", "2100-01-01T00:00:00Z"}[n%2]
			in := api.ItemInput{Name: &name, RunDateTime: &due, Function: &api.RefInput{IDOrName: name}, Data: data}
			if _, err := c.Items().Create(t.Context(), in); err != nil {
				t.Fatal(err)
			}
		}
		cluster.WaitRuns(t, p, 0)
	}
	work()
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	earlier := filepath.Join(t.TempDir(), "earlier")
	cluster.Copy(t, earlier, p.Dir)
	p.Start()
	c = p.Client(api.Admin)
	work()
	l := &killedNode{p.Dir, earlier, cluster.Commits(t, p.Conn()), allRecords(t, c)}
	p.Kill()
	return l
}

// allRecords returns all records of a node by id.
func allRecords(t *testing.T, c *client.Client) map[string]string {
	t.Helper()
	ctx := wait.Context(t)
	all := map[string]string{}
	for _, entity := range []string{"function", "item", "run", "trigger", "user"} {
		raw, err := c.Ask(ctx, entity, "list", map[string]any{"limit": 1000})
		if err != nil {
			t.Fatal(err)
		}
		var page struct {
			Records []json.RawMessage `json:"records"`
			Next    string            `json:"next"`
		}
		if err := json.Unmarshal(raw, &page); err != nil || page.Next != "" {
			t.Fatalf("cannot read all records of %s on one page: %v", entity, err)
		}
		for _, r := range page.Records {
			var record answer
			if err := json.Unmarshal(r, &record); err != nil {
				t.Fatal(err)
			}
			all[record.ID] = string(r)
		}
	}
	return all
}

// checkUnchanged checks that a started node has the same log and records as before the kill, and that the judge accepts
// the log.
func (l *killedNode) checkUnchanged(t *testing.T, conn func(name string) *nats.Conn) {
	t.Helper()
	got := cluster.Commits(t, conn("log"))
	for n, want := range l.commits {
		if n >= len(got) || got[n].Seq != want.Seq || !bytes.Equal(got[n].Body, want.Body) {
			t.Fatalf("the node started, but commit %d of %d is missing or changed", want.Seq, len(l.commits))
		}
	}
	if report := check.Log(got).Report(""); report != "" {
		t.Error(report)
	}
	records := allRecords(t, client.New(conn("told"), api.Admin))
	for id, want := range l.records {
		if records[id] != want {
			t.Errorf("the node started, but %s is %q, want %q", id, records[id], want)
		}
	}
	if len(records) != len(l.records) {
		t.Errorf("the node has %d records, want %d", len(records), len(l.records))
	}
}
