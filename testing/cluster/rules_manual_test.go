package cluster_test

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/textproto"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// manualReader is a person who types the commands of a manual. The secrets of their Belfry name servers of the test.
type manualReader struct {
	t   *testing.T
	p   *cluster.Process
	dir string

	status   atomic.Int64 // with which the HTTP server refuses; 0 if it takes messages
	mu       sync.Mutex
	received []string // the bodies of requests and e-mails
}

func newManualReader(t *testing.T) *manualReader {
	t.Helper()
	r := &manualReader{t: t, dir: t.TempDir()}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		body, _ := io.ReadAll(request.Body)
		r.receive(request.URL.Path + " " + string(body))
		if status := r.status.Load(); status != 0 {
			http.Error(w, "cannot POST "+request.URL.String(), int(status))
		}
	}))
	t.Cleanup(web.Close)
	r.save("secrets.env", fmt.Sprintf("SLACK_WEBHOOK_URL=%s/slack\nWEBHOOK_URL=%[1]s/hook?token=s3cret-token\nSMTP_URL=smtp://%s\nMAIL_FROM=belfry@example.com\nMAIL_TO=team@example.com;\n", web.URL, r.serveMail()))
	r.p = cluster.New(t, "--secrets-file", filepath.Join(r.dir, "secrets.env"))
	r.p.Start()
	return r
}

func (r *manualReader) serveMail() (address string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		r.t.Fatal(err)
	}
	r.t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			c := textproto.NewConn(conn)
			_ = c.PrintfLine("220 ready")
			for line, err := c.ReadLine(); err == nil; line, err = c.ReadLine() {
				if strings.EqualFold(line, "data") {
					_ = c.PrintfLine("354 go on")
					mail, _ := c.ReadDotBytes()
					r.receive(string(mail))
				}
				_ = c.PrintfLine("250 ok")
			}
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

func (r *manualReader) receive(text string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.received = append(r.received, text)
}

// hears waits for a message that matches a regular expression.
func (r *manualReader) hears(pattern string) {
	r.t.Helper()
	wait.Until(r.t, "a message like "+pattern, func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return slices.ContainsFunc(r.received, regexp.MustCompile(pattern).MatchString)
	})
}

func (r *manualReader) save(name, text string) {
	r.t.Helper()
	if err := os.WriteFile(filepath.Join(r.dir, name), []byte(text), 0o600); err != nil {
		r.t.Fatal(err)
	}
}

// types runs a command in a shell. Its output must match the regular expression want.
func (r *manualReader) types(command, want string) {
	r.t.Helper()
	cmd := exec.CommandContext(wait.Context(r.t), "bash", "-c", strings.ReplaceAll(command, "127.0.0.1:8420", r.p.HTTP))
	cmd.Dir, cmd.Env = r.dir, append(os.Environ(), "PATH="+filepath.Dir(cluster.Binary(r.t))+":"+os.Getenv("PATH"), "BELFRY_NATS="+r.p.URL)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil || strings.HasPrefix(string(out), `{"error"`) || !regexp.MustCompile(want).Match(out) {
		r.t.Fatalf("%s: %v\n%s%s\nwant output like %q", command, err, out, stderr.String(), want)
	}
}

// follows saves the files of a manual and types its commands. It returns the manual's blocks of JSON.
func (r *manualReader) follows(path string, commandsMin int) (blocks []string) {
	r.t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		r.t.Fatal(err)
	}
	for _, m := range regexp.MustCompile("(?s)saved as `([^`]+)`:\n\n```python\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
		r.save(m[1], m[2])
	}
	steps := regexp.MustCompile("(?m)^\\$ (.*)\n((?:[^$`\n].*\n)*)").FindAllStringSubmatch(string(text), -1)
	if len(steps) < commandsMin {
		r.t.Fatalf("%s has %d commands, want at least %d", path, len(steps), commandsMin)
	}
	for _, step := range steps {
		r.types(step[1], "^"+regexp.QuoteMeta(step[2]))
	}
	for _, m := range regexp.MustCompile("(?s)```json\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}

// addsBackup creates a trigger named backup that does not fire by itself. It fails if its data says so.
func (r *manualReader) addsBackup() {
	r.t.Helper()
	r.save("job.py", "def execute(current_user, fail=False, **kwargs):\n    if fail:\n        raise OSError('<disk> is full')\n    return {'rows': 7}\n")
	r.types("belfry function create --name A --file job.py && belfry trigger create --name backup --cron '@every 3000d' --function A", "")
}

// hearsOfTheBackup checks the rules "failures" and "backup late".
func (r *manualReader) hearsOfTheBackup() {
	r.t.Helper()
	r.types("belfry item count --key backup --status Queued --due-after +25h --due-before +27h", "^1\n")
	const fails = `! belfry trigger run backup --data '{"fail": true}' --wait`
	r.types(fails, "")
	r.hears(`^/slack .*"failures: backup failed\\nOSError: &lt;disk&gt; is full\\n.* UTC\\nhttp://.*/runs/run_`)
	r.types(fails+"; "+fails+"; belfry item update --key failures --in 0s", "")
	r.hears(`"failures: backup failed, 2 times in a row \(and 1 more for this rule\)\\n`)

	r.types(`belfry rule update "backup late" --after 1s && belfry trigger run backup --wait`, "")
	r.hears(`"backup late: backup has not succeeded for 1s\\nLast success: `)
	r.mu.Lock()
	r.received = slices.DeleteFunc(r.received, func(text string) bool { return strings.Contains(text, "backup late") })
	r.mu.Unlock()
	r.types("belfry run logs --key backup --follow && belfry run retry --key backup --wait", "")
	r.hears(`"backup late: backup has not succeeded for 1s\\nLast success: `) // a repetition says the same
}

// The commands and the rules of node/rules.md work as printed.
func TestTheManualOfRules(t *testing.T) {
	t.Parallel()
	r := newManualReader(t)
	rules := r.follows("../../node/rules.md", 9)
	r.types("belfry item list --key 'lead/*'", `(?s)lead/43 +Queued.*lead/42 +Canceled.*lead/41/follow-up +Canceled`)
	r.types("! belfry run logs --key lead/43 2>&1", "is Queued and has not begun")
	r.types("belfry item update --key lead/43 --in 0s >/dev/null && belfry run logs --key lead/43 --follow", "send a mail to eve@example.com")
	const twin = `belfry rule create --name twin --subject other --function "follow up" 2>&1 --key `
	r.types("! "+twin+"lead/event.id", "between two braces")
	r.types(twin+"'lead/{{ event.id }}'", `the rule "follow up" has this key, too`)

	r.addsBackup()
	r.types(`belfry rule delete "follow up" && belfry function create --template slack && belfry function create --template webhook --name B`, "")
	if len(rules) != 4 {
		t.Fatalf("the manual has %d rules in JSON, want 4", len(rules))
	}
	for _, rule := range rules {
		r.save("rule.json", rule)
		r.types("curl -sS http://127.0.0.1:8420/api/rule/create -H 'Content-Type: application/json' -d @rule.json", `"id":"rul_`)
	}
	r.hearsOfTheBackup()
	r.hears(`^/hook .*"rule": "A then B".*"data": \{"rows": 7\}`)
}

// The commands of exec/messages.md work as printed.
func TestTheManualOfMessagesToPeople(t *testing.T) {
	t.Parallel()
	r := newManualReader(t)
	r.addsBackup()
	r.follows("../../exec/messages.md", 15)
	r.hears(`^/slack \{"text": "This is a test message from Belfry."`)
	r.hears(`^/hook .*"text": "This is a test message from Belfry."`)
	r.hears(`(?s)To: team@example.com\nSubject: This is a test message from Belfry.\n`)
	r.hears(`(?s)To: ann@example.com\n.*Subject: Welcome\n`)
	r.hears(`^/slack \{"text": "Smith &amp; Sons has paid 1200 EUR"`)
	r.types(`! belfry function run "slack sales" --test 2>&1`, "the test has failed: VariableMissing.*SLACK_SALES_URL")
	r.hearsOfTheBackup()
	r.hears(`"works again: backup completed\\n`)
	r.types(`belfry message send shop.order.paid --data '{"amount": 1200}'`, "large order")
	r.hears(`"broken rules: large order failed\\nRuleFailed: data: the message has no event.customer`)
}

// What people type stays text, and errors say what is wrong without the address.
func TestReadyFunctionsWithOddInputAndRefusals(t *testing.T) {
	t.Parallel()
	r := newManualReader(t)
	r.types("for name in slack email webhook; do belfry function create --template $name; done", "")
	r.types(`belfry function run slack --wait --data '{"type": "belfry.x", "time": 5, "who": "<!channel>"}'`, "sent")
	r.hears(`"A message from Belfry\\ntype: belfry.x\\ntime: 5\\nwho: &lt;!channel&gt;"`)
	r.types(`belfry function run email --wait --data '{"text": "Hi\rBcc: eve@example.com", "to": "eve@example.com"}'`, "sent")
	r.hears(`\nTo: team@example.com\nSubject: Hi Bcc: eve@example.com\nDate: `)

	r.types(`belfry rule create --name done --subject 'belfry.feed.run.*.completed' --key done --again add --at-most-every 2s --when 'event.name == "webhook"' --function slack`, "")
	r.types("belfry function run webhook --wait && belfry function run webhook --wait", "sent")
	r.types("until belfry item count --key done --status Completed | grep -x 2; do sleep 0.05; done", "")
	r.mu.Lock()
	if got := strings.Join(r.received, "\n"); strings.Count(got, "done: webhook completed") != 2 {
		t.Errorf("the messages are %s, want two that say completed: an item that at_most_every delays is no alarm", got)
	}
	r.mu.Unlock()

	r.status.Store(http.StatusNotFound)
	r.types("! belfry function run webhook --wait 2>&1", `Fail: the server of WEBHOOK_URL answered 404 Not Found: cannot POST /hook\?token=\*\*\*: check`)
	r.status.Store(http.StatusServiceUnavailable)
	r.types("! belfry function run webhook --test 2>&1", "the test has failed: Fail: .* answered 503")
	r.types("belfry function run webhook --key later >/dev/null && belfry run logs --key later --attempt 1 --follow 2>&1 && belfry run get --key later", `(?s)Retry: .* answered 503.*retry_at`)
}
