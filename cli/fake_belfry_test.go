package cli

import (
	"encoding/json/v2"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	natsserver "github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

// fakeBelfry is a server that answers requests with the files in testdata/replies.
//
//	item.get.greet.json   the replies to item.get with greet as id, name, cursor or after
//	item.get.json         the replies to any other item.get
//
// Each line of a file is a reply. The last one is repeated.
type fakeBelfry struct {
	t        *testing.T
	url      string
	mu       sync.Mutex
	requests []string       // since the last takeRequests
	replies  map[string]int // the number of replies from each file

	beforeReply func(verb string)                        // called before each reply; may be nil
	onRequest   func(verb string, request []byte) string // returns the reply in place of the files; may be nil
	hasNoItems  bool                                     // item.list is empty, and does not reach onRequest
	silent      bool                                     // send no replies
}

// startBelfry starts a fake server that the commands of the test use.
func startBelfry(t *testing.T) *fakeBelfry {
	t.Helper()
	s := natstest.Start(t, natsserver.Options{})
	b := &fakeBelfry{t: t, url: s.ClientURL(), replies: map[string]int{}}
	nc, err := nats.Connect(b.url, nats.Timeout(wait.Timeout))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	if _, err := nc.Subscribe("belfry.api.>", b.answer); err != nil {
		t.Fatal(err)
	}
	if err := nc.Flush(); err != nil {
		t.Fatal(err)
	}
	t.Setenv("BELFRY_NATS", b.url)
	t.Setenv("BELFRY_USER", "admin")
	return b
}

func (b *fakeBelfry) answer(msg *nats.Msg) {
	token := strings.Split(msg.Subject, ".")
	verb := token[3] + "." + token[4]
	reply := b.reply(verb, msg.Data)
	b.mu.Lock()
	line := token[2] + " " + verb + " " + string(msg.Data)
	if id := msg.Header.Get(api.HeaderRequestID); len(id) < 10 { // a generated one is longer
		line += " " + id
	}
	b.requests = append(b.requests, strings.TrimSpace(line))
	b.mu.Unlock()
	if b.beforeReply != nil {
		b.beforeReply(verb)
	}
	if b.silent {
		return
	}
	out := &nats.Msg{Data: []byte(reply)}
	var body api.ErrorBody
	if err := json.Unmarshal(out.Data, &body); err == nil && body.Error != nil && body.Error.Code != "" {
		out.Header = nats.Header{api.HeaderError: {body.Error.Message}, api.HeaderErrorCode: {"409"}}
	}
	_ = msg.RespondMsg(out) // if it fails, the command fails, too
}

func (b *fakeBelfry) reply(verb string, request []byte) string {
	if b.hasNoItems && verb == "item.list" {
		return `{"records":[]}`
	}
	if b.onRequest != nil {
		return b.onRequest(verb, request)
	}
	var key struct {
		ID     string `json:"id"`
		Name   string `json:"name"`
		Cursor string `json:"cursor"`
		After  string `json:"after"`
	}
	_ = json.Unmarshal(request, &key) // item.create_many has none of these fields
	if strings.HasSuffix(verb, ".create") || strings.HasSuffix(verb, ".update") {
		key.After = "" // a duration
	}
	for _, name := range []string{verb + "." + key.ID + key.Name + key.Cursor + key.After, verb} {
		file := filepath.Join("testdata", "replies", name+".json")
		text, err := os.ReadFile(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			b.t.Error(err)
		}
		lines := strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
		b.mu.Lock()
		n := min(b.replies[file], len(lines)-1)
		b.replies[file]++
		b.mu.Unlock()
		return lines[n]
	}
	b.t.Errorf("testdata/replies has no reply to %s %s", verb, request)
	return `{}`
}

// takeRequests returns the requests since the last call. The next reply from each file is the first one again.
func (b *fakeBelfry) takeRequests() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	requests := b.requests
	b.requests = nil
	clear(b.replies)
	return requests
}
