package cluster_test

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

const digestCode = `import hashlib

def execute(current_user, text, **kwargs):
    return hashlib.sha256(text.encode()).hexdigest()
`

// sendLargeCode is a web server that sends five megabytes, which end with its argument.
const sendLargeCode = `import sys, valstorm
from valstorm.client import Client

@valstorm.task(name="digest")
def digest(text: str): ...

print(digest.using(after="1000d", client=Client(enqueue_timeout=300)).enqueue("large" * 1_000_000 + sys.argv[1]).id)
`

// largeMessage is a queued item with a large value.
type largeMessage struct{ item, end string }

func sendLarge(t *testing.T, p *cluster.Process, end string) largeMessage {
	t.Helper()
	c := p.Client(api.Admin)
	if _, err := c.Forward(wait.Context(t), "", "function", "get", []byte(`{"name":"digest"}`)); err != nil {
		create(t, c, "digest", digestCode)
	}

	id := must[[]byte](t)(withWheel(t, p, "-c", sendLargeCode, end).Output())
	return largeMessage{item: strings.TrimSpace(string(id)), end: end}
}

// wantRun starts the item, and checks that its function gets the whole value.
func (m largeMessage) wantRun(t *testing.T, c *client.Client) {
	t.Helper()
	wait.Until(t, "the large item is due", func() bool {
		_, err := c.Forward(wait.Context(t), "", "item", "start", fmt.Appendf(nil, `{"id":%q}`, m.item))
		return err == nil || api.Is(err, api.IllegalTransition) // an earlier request may have started it
	})

	run := endOfAttaching(t, c, eventlog.RunOfItem(m.item))
	want := fmt.Sprintf(`"%x"`, sha256.Sum256([]byte(strings.Repeat("large", 1_000_000)+m.end)))
	if string(run.Result) != want {
		t.Errorf("the large item has the result %s and the error %+v, want %s", run.Result, run.Error, want)
	}
}
