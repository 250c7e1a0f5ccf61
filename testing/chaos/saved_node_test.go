//go:build linux

package chaos

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// question is a request that changes nothing, and the answer of the node before any damage.
type question struct{ verb, body, want string }

// savedNode is the data of a killed node whose store has many blocks, and the stores that a mistake may put in its place.
type savedNode struct {
	dir string
	// Other data directories: of this node at an earlier and a later time, of a copy that went on by itself from the
	// earlier time, and of another node.
	earlier, later, forked, other string
	// Each group of questions reads all items, in its own way.
	lists, gets, creates []question
}

// itemsOfStage is how many items the node gets between two stops. They fill some dozens of the store's blocks.
const itemsOfStage = 100

// newSavedNode creates items, and stops the node in between. After the last stop it creates more and kills the node. So
// the log goes on after the last save.
func newSavedNode(t *testing.T) *savedNode {
	t.Helper()
	stage := func(from, name string, items int) *cluster.Process {
		p := cluster.New(t) // its executor checks the function's code
		if from != "" {
			p.Args = []string{"--no-exec"}
			cluster.Copy(t, p.Dir, from)
		}
		p.Start()
		nc := p.Conn()
		defer nc.Close()
		if from == "" {
			mustAnswer(t, nc, "function.create", `{"id":"fun_0000000000000001","name":"f","code":"def execute(current_user, **kwargs): pass"}`)
		}
		createItems(t, nc, name, items)
		return p
	}
	stopped := func(p *cluster.Process) string {
		if err := p.Stop(); err != nil {
			t.Fatal(err)
		}
		return p.Dir
	}
	s := &savedNode{other: stopped(stage("", "other", 1)), earlier: stopped(stage("", "first", itemsOfStage))}
	s.forked = stopped(stage(s.earlier, "forked", 1))
	p := stage(stopped(stage(s.earlier, "second", itemsOfStage)), "unsaved", 1)
	s.record(t, p.Conn())
	p.Kill()
	s.dir, s.later = p.Dir, stopped(stage(p.Dir, "later", 1))
	return s
}

// createItems creates items with keys, and cancels those whose number begins with 1. Their data cannot be compressed, so
// rows make up most of the store.
func createItems(t *testing.T, nc *nats.Conn, name string, count int) {
	t.Helper()
	random, note := rand.NewChaCha8([32]byte{name[0]}), make([]byte, 1000)
	var items []string
	for n := range count {
		_, _ = random.Read(note) // it never fails
		items = append(items, fmt.Sprintf(`{"name":"item","key":"%s/%d","after":"30d","function":"f","data":{"note":%q}}`, name, n, hex.EncodeToString(note)))
	}
	mustAnswer(t, nc, "item.create_many", `{"items":[`+strings.Join(items, ",")+`]}`)
	mustAnswer(t, nc, "item.cancel_many", fmt.Sprintf(`{"key":"%s/1*"}`, name))
}

// record makes the questions, with the answers that the node gives now.
func (s *savedNode) record(t *testing.T, nc *nats.Conn) {
	t.Helper()
	ask := func(verb, body string) question { return question{verb, body, mustAnswer(t, nc, verb, body)} }
	s.lists = listQuestions(t, nc)
	for _, name := range []string{"first", "second"} {
		for n := range itemsOfStage {
			key := fmt.Sprintf("%s/%d", name, n)
			s.gets = append(s.gets, ask("item.get", fmt.Sprintf(`{"key":%q}`, key)))
			if !strings.Contains(key, "/1") { // a create that missed the open item would make a second one
				s.creates = append(s.creates, ask("item.create", fmt.Sprintf(`{"name":"item","key":%q,"again":"keep","after":"1d","function":"f"}`, key)))
			}
		}
	}
}

// listQuestions returns lists and counts of all items, with the answers that the node gives now.
func listQuestions(t *testing.T, nc *nats.Conn) (all []question) {
	t.Helper()
	for _, request := range [][2]string{
		{"item.list", `{"limit":1000,"key":"first/*"}`}, {"item.list", `{"limit":1000,"key":"second/*","order":"due"}`},
		{"item.list", `{"limit":20}`}, {"item.list", `{"status":"Canceled"}`}, {"function.list", `{}`},
		{"item.count", `{}`}, {"item.count", `{"status":"Queued"}`}, {"item.count", `{"function":"f"}`}, {"item.count", `{"key":"f*"}`},
	} {
		all = append(all, question{request[0], request[1], mustAnswer(t, nc, request[0], request[1])})
	}
	return all
}

// send sends a request once. It does not repeat it as a client would, so that the test sees each answer.
func send(nc *nats.Conn, verb, body string) (answer string, code api.Code) {
	m, err := nc.Request("belfry.api.admin."+verb, []byte(body), wait.Timeout)
	if err != nil {
		return err.Error(), api.Unavailable
	}
	var refusal struct {
		Error api.Error `json:"error"`
	}
	if m.Header.Get(api.HeaderError) != "" && json.Unmarshal(m.Data, &refusal) != nil {
		refusal.Error.Code = "unreadable"
	}
	return string(m.Data), refusal.Error.Code
}

// isHonest reports whether an error blames the node. Any other error says something about the records.
func isHonest(code api.Code) bool {
	return slices.Contains([]api.Code{api.Unavailable, api.Timeout, api.Internal}, code)
}

// mustAnswer repeats a request while the node answers with an honest error, and returns the first other answer.
func mustAnswer(t *testing.T, nc *nats.Conn, verb, body string) (answer string) {
	t.Helper()
	var code api.Code
	wait.Until(t, fmt.Sprintf("the node answers %s %.100s", verb, body), func() bool {
		answer, code = send(nc, verb, body)
		return !isHonest(code)
	})
	if code != "" {
		t.Fatalf("%s %.100s is refused with %s", verb, body, answer)
	}
	return answer
}

// checkAnswers checks that the node gives only right answers and honest errors, and at last answers each question.
func checkAnswers(t *testing.T, p *cluster.Process, questions []question) {
	t.Helper()
	nc := p.Conn()
	defer nc.Close()
	for _, q := range questions {
		if got := mustAnswer(t, nc, q.verb, q.body); got != q.want {
			t.Fatalf("%s %s is answered with %d bytes, %.300s\nwant %d bytes, %.300s\n%s", q.verb, q.body, len(got), got, len(q.want), q.want, p.Stderr())
		}
	}
}

// copy prepares a process on a copy of the data directory, and returns the folder of its store.
func (s *savedNode) copy(t *testing.T) (p *cluster.Process, store string) {
	t.Helper()
	p = cluster.New(t, "--no-exec")
	cluster.Copy(t, p.Dir, s.dir)
	return p, filepath.Join(p.Dir, storeFolder)
}
