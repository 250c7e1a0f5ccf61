package cluster_test

import (
	"context"
	"encoding/json/v2"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// journalCode writes one line to a file outside Belfry for each attempt: the item, the attempt
// and the time of its begin.
const journalCode = `import os, time
import valstorm

def execute(current_user, **kwargs):
    began = time.time()
    line = "%s %s %.6f\n" % (kwargs["item"], valstorm.run.attempt, began)
    fd = os.open(kwargs["journal"], os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600)
    os.write(fd, line.encode())
    os.close(fd)
    return {"status": "success"}
`

// create creates a function with this code.
func create(t testing.TB, c *client.Client, name, code string) api.Function {
	t.Helper()
	f, err := c.Functions().Create(wait.Context(t), api.FunctionInput{Name: &name, Code: &code})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func itemID(n int) string { return fmt.Sprintf("%s%020d", eventlog.PrefixItem, n) }

// A node that is killed while it creates, claims and runs items loses no acknowledged item. Each attempt is claimed
// once, each item ends once, and the functions' journal agrees with the log.
func TestKill9(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	items := setting.Number(t, "KILL9_ITEMS", 600)
	over := time.Duration(setting.Number(t, "KILL9_SECONDS", 8)) * time.Second
	const kills, creators = 3, 4
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "journal", journalCode)
	journal := filepath.Join(t.TempDir(), "journal")

	// Each creator repeats a create under the same id until it is acknowledged.
	begin := time.Now().Add(time.Second)
	acknowledged := make([]bool, items)
	var creating sync.WaitGroup
	for w := range creators {
		creating.Go(func() {
			mine := p.Client(api.Admin)
			for n := w; n < items; n += creators {
				due := begin.Add(over * time.Duration(n) / time.Duration(items))
				time.Sleep(time.Until(due.Add(-2 * time.Second))) // real processes, real time
				acknowledged[n] = createWithRetry(t, mine, n, due, journal)
			}
		})
	}
	random := rand.New(rand.NewPCG(9, uint64(items)))
	for k := range kills {
		at := begin.Add(over * time.Duration(k+1) / (kills + 1)).Add(time.Duration(random.IntN(400)) * time.Millisecond)
		time.Sleep(time.Until(at))
		p.Kill()
		p.Start()
		t.Logf("kill %d: ready again after %v", k+1, p.Startup.Round(time.Millisecond))
	}
	creating.Wait()
	waitEnded(t, c)

	v := cluster.Judge(t, p.Conn())
	lost := 0
	for n, ok := range acknowledged {
		if ok && v.Items[itemID(n)] == nil {
			lost++
		}
	}
	v.Violations = nil // reported by Judge
	v.AllEnded()
	v.Journal(cluster.Journal(t, journal))
	cluster.Report(t, v)
	attempts, wrote := 0, 0
	for _, i := range v.Items {
		attempts += len(i.Claims)
	}
	for _, n := range cluster.Journal(t, journal) {
		wrote += n
	}
	if lost > 0 || len(v.Items) != items || v.Openings != kills+1 {
		t.Errorf("the log lacks %d acknowledged items and has %d items and %d openings; want 0, %d and %d",
			lost, len(v.Items), v.Openings, items, kills+1)
	}
	t.Logf("items %d, kills %d, events %d in %d commits, claims %d, journal lines %d, items by final status %v",
		len(v.Items), kills, v.Events, v.Commits, attempts, wrote, v.Counts())
}

// createWithRetry creates an item that is due at this time and runs journalCode. It retries until the node has
// acknowledged the item.
func createWithRetry(t testing.TB, c *client.Client, n int, due time.Time, journal string) bool {
	id := itemID(n)
	data, err := json.Marshal(map[string]string{"item": id, "journal": journal})
	if err != nil {
		t.Error(err)
		return false
	}
	for range 100 {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		_, err = c.Items().Create(ctx, api.ItemInput{
			ID: id, Name: new(id), RunDateTime: new(due.UTC().Format(time.RFC3339Nano)),
			Function: &api.RefInput{IDOrName: "journal"}, Data: data,
		})
		cancel()
		if err == nil {
			return true
		}
		if t.Failed() { // the nodes may be gone
			return false
		}
	}
	t.Errorf("item %d was never acknowledged: %v", n, err)
	return false
}

// waitEnded waits until all items have ended.
func waitEnded(t testing.TB, c *client.Client) {
	t.Helper()
	for ctx := wait.Context(t); ; {
		st, err := c.ClusterStatus(ctx) // may be unavailable for a while after a fault
		if err == nil && !st.Partial && st.Items[api.Queued]+st.Items[api.Processing] == 0 {
			return
		}
		select {
		case <-ctx.Done():
			t.Fatalf("after %v the items are %v, want none Queued or Processing: %v", wait.Timeout, st.Items, err)
		case <-time.After(100 * time.Millisecond):
		}
	}
}
