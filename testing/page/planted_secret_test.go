package page_test

import (
	"encoding/base64"
	"encoding/json/v2"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/server"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/unpack"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// Each planted value contains planted. People see the links as maskedLink.
const (
	planted    = "Zq7Xv4Kp9Wm2"
	linkPrefix = "https://files.example.com/a?key="
	maskedLink = linkPrefix + "***"

	storedKey = planted + "-stored"
	fileKey   = planted + "-file"
	resetCode = planted + "-code"
)

// celeryPython has Debian's Celery.
const celeryPython = "/usr/bin/python3"

// plantedWays has the value that the receiver must get on each way. testdata/planted has the code.
func plantedWays() map[string]string {
	ways := map[string]string{"confidential": resetCode, "confidential by position": resetCode}
	for _, way := range []string{
		"item", "item update", "run", "trigger", "message", "signal", "rule", "automation", "handler", "rerun",
		"call", "call_each", "schedule", "step",
	} {
		ways[way] = linkPrefix + storedKey
	}
	for _, way := range []string{"enqueue", "delay", "chain", "task's step", "task's call"} {
		ways[way] = linkPrefix + fileKey
	}
	return ways
}

// The receivers are paused while the secrets are planted. So each value lasts through a rekey and a failover before code reads it.
func TestAPlantedSecretReachesCodeAndNothingElse(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := startPlantation(t)

	p.pauseReceivers()
	p.plantInStoredCode()
	p.plantInTasks()
	wait.Until(t, "the callers wait, and an alert has arrived", func() bool {
		return p.callersWait() && strings.Contains(p.alerts.String(), "failed")
	})

	p.rekey()
	survivor := p.killLeader()

	for _, name := range receivers() {
		p.ask("function.resume", `{"id": %q}`, name)
	}
	p.checkJournal()

	p.searchPages(survivor)
	p.searchResponses()
	p.searchNodes(survivor)
}

// plantation is a cluster with an application, and all that it has sent out.
type plantation struct {
	t       *testing.T
	members *cluster.Members
	app     *cluster.Process
	admin   *client.Client
	dir     string // of the application and the journal

	feed, alerts sharedText
}

type sharedText struct {
	mu   sync.Mutex
	text []byte
}

func (s *sharedText) add(text []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.text = append(s.text, text...)
}

func (s *sharedText) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(s.text)
}

func startPlantation(t *testing.T) *plantation {
	if err := exec.Command(celeryPython, "-c", "import celery").Run(); err != nil {
		cluster.Missing(t, fmt.Errorf("%s cannot import Celery: %w", celeryPython, err))
	}

	p := &plantation{t: t, members: cluster.NewMembers(t, 3, "--log-level", "debug"), dir: t.TempDir()}
	p.check(os.CopyFS(p.dir, os.DirFS("testdata/planted")))
	p.writeKeys(server.NewSecretsKey())

	p.members.Start()
	p.admin = p.members.Client(api.Admin)
	must(p.members.Conn().Subscribe("belfry.feed.>", func(m *nats.Msg) { p.feed.add(m.Data) }))(t)

	chat := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the test waits for a whole alert
		p.alerts.add(body)
	}))
	t.Cleanup(chat.Close)

	p.ask("secret.set", `{"name": "CRM_KEY", "value": %q}`, storedKey)
	p.ask("variable.set", `{"name": "JOURNAL", "value": %q}`, p.journal())
	for template, variable := range map[string]string{"slack": "SLACK_WEBHOOK_URL", "webhook": "WEBHOOK_URL"} {
		p.ask("secret.set", `{"name": %q, "value": %q}`, variable, chat.URL)
		p.belfry(p.members.Nodes[0], "function", "create", "--template", template)
		p.ask("rule.create", `{"name": %q, "subject": "belfry.feed.*.*.failed", "when": "event.function.name == 'fail'", "function": %[1]q}`, template)
	}

	secrets := filepath.Join(t.TempDir(), "secrets.env")
	settings := filepath.Join(p.dir, "settings.env")
	p.check(os.WriteFile(secrets, []byte("FILE_KEY="+fileKey+"\n"), 0o600))
	p.check(os.WriteFile(settings, []byte("JOURNAL="+p.journal()+"\nPYTHONPATH="+p.dir+"\n"), 0o600))

	p.belfry(p.members.Nodes[0], "apply", p.dir, "--python", celeryPython)
	p.app = p.members.AppExecutor("shop", "shop", "--python", celeryPython, "--secrets-file", secrets, "--env-file", settings)
	p.app.Start()
	return p
}

func (p *plantation) journal() string { return filepath.Join(p.dir, "journal") }

func (p *plantation) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *plantation) ask(operation, format string, args ...any) string {
	p.t.Helper()
	entity, verb, _ := strings.Cut(operation, ".")

	var fields map[string]any
	p.check(json.Unmarshal(fmt.Appendf(nil, format, args...), &fields))

	response, err := p.admin.Ask(patient(p.t), entity, verb, fields)
	if err != nil {
		p.t.Fatalf("%s: %v", operation, err)
	}

	p.search("the response to "+operation, string(response))
	return string(response)
}

func (p *plantation) idOf(response string) string {
	p.t.Helper()
	var record struct {
		ID string `json:"id"`
	}
	p.check(json.Unmarshal([]byte(response), &record))
	return record.ID
}

func (p *plantation) belfry(at *cluster.Process, args ...string) {
	p.t.Helper()
	stdout, stderr, status := at.Belfry(args...)
	if status != 0 {
		p.t.Fatalf("belfry %v ends with %d: %s%s", args, status, stdout, stderr)
	}
	p.search("the output of "+args[0], stdout+stderr)
}

func receivers() []string { return []string{"receive", "shop.receive", "shop.deliver", "shop.reset"} }

func (p *plantation) pauseReceivers() {
	for _, name := range receivers() {
		p.ask("function.pause", `{"id": %q}`, name)
	}
}

func (p *plantation) plantInStoredCode() {
	data := func(way, link string) string { return fmt.Sprintf(`"data": {"way": %q, "link": %q}`, way, link) }
	link := linkPrefix + storedKey

	p.ask("item.create", `{"name": "first", "function": "receive", "after": "0s", %s}`, data("item", link))
	later := p.ask("item.create", `{"name": "later", "function": "receive", "after": "1d", %s}`, data("", link))
	p.ask("item.update", `{"id": %q, "run_date_time": "2020-01-01T00:00:00Z", %s}`, p.idOf(later), data("item update", maskedLink))
	p.ask("function.run", `{"id": "receive", %s}`, data("run", link))

	trigger := p.ask("trigger.create", `{"name": "Yearly", "cron_schedule": "@yearly", "starts_at": "2100-01-01T00:00:00Z", "function": "receive", %s}`, data("trigger", link))
	p.ask("trigger.run", `{"id": %q}`, p.idOf(trigger))

	p.ask("rule.create", `{"name": "Messages", "subject": "shop.link", "function": "receive"}`)
	p.ask("message.send", `{"subject": "shop.link", %s}`, data("message", link))

	p.ask("rule.create", `{"name": "Results", "subject": "belfry.feed.*.*.completed", "when": "event.function.name == 'sign' and event.called_by == nil", "function": "receive", %s}`,
		data("rule", "{{ event.result.link }}"))
	p.ask("function.run", `{"id": "sign", "wait": %q}`, longest)

	p.ask("automation.create", `{"name": "Links", "steps": [{"name": "first", "function": "sign"}, {"name": "next", "function": "receive", %s}]}`,
		data("automation", "{{ steps.first.result.link }}"))
	p.ask("automation.run", `{"id": "Links"}`)

	failed := p.ask("function.run", `{"id": "fail", "wait": %q, %s}`, longest, data("handler", link))
	p.ask("run.retry", `{"id": %q, "wait": %q, %s}`, p.idOf(failed), longest, data("rerun", maskedLink))

	flow := p.ask("function.run", `{"id": "flow"}`)
	p.ask("run.signal", `{"id": %q, "name": "go", "data": {"link": %q}}`, p.idOf(flow), link)
}

func (p *plantation) plantInTasks() {
	p.ask("function.update", `{"id": "shop.reset", "confidential": ["code"]}`)
	p.ask("item.create", `{"name": "Reset", "function": "shop.reset", "after": "0s", "data": {"way": "confidential", "code": %q}}`, resetCode)
	p.ask("function.run", `{"id": "shop.send"}`)
}

// callersWait says that flow, shop.send and the automation have called a receiver.
func (p *plantation) callersWait() bool {
	calls := slices.DeleteFunc(p.runs(), func(run api.Run) bool {
		return run.CalledBy == nil || !slices.Contains(receivers(), run.Function.Name)
	})
	return len(calls) == 3
}

func (p *plantation) runs() []api.Run {
	var page api.Page[api.Run]
	p.check(json.Unmarshal([]byte(p.ask("run.list", `{"limit": 500}`)), &page))
	return page.Records
}

func (p *plantation) writeKeys(keys string) {
	for _, n := range p.members.Nodes {
		p.check(os.MkdirAll(n.Dir, 0o700))
		p.check(os.WriteFile(filepath.Join(n.Dir, "secrets.key"), []byte(keys), 0o600))
	}
}

// rekey leaves only a new key in the files.
func (p *plantation) rekey() {
	first := p.members.Nodes[0]
	former := must(os.ReadFile(filepath.Join(first.Dir, "secrets.key")))(p.t)
	key := server.NewSecretsKey()

	p.writeKeys(key + string(former))
	p.belfry(first, "secret", "rekey")
	p.writeKeys(key)
}

// killLeader returns another node.
func (p *plantation) killLeader() (survivor *cluster.Process) {
	status := must(p.admin.ClusterStatus(patient(p.t)))(p.t)
	leader := slices.IndexFunc(p.members.Nodes, func(n *cluster.Process) bool { return n.Name == status.Leader })

	p.members.Nodes[leader].Kill()
	return p.members.Nodes[(leader+1)%len(p.members.Nodes)]
}

func (p *plantation) checkJournal() {
	wait.Until(p.t, "all items and runs have ended", func() bool {
		return strings.Contains(p.ask("item.list", `{"status": "Queued"}`), `"records":[]`) &&
			!slices.ContainsFunc(p.runs(), func(run api.Run) bool { return !run.Status.Final() })
	})

	got := map[string]string{}
	for line := range strings.Lines(string(must(os.ReadFile(p.journal()))(p.t))) {
		way, value, _ := strings.Cut(strings.TrimSpace(line), "\t")
		got[way] = value
	}

	for way, want := range plantedWays() {
		if got[way] != want {
			p.t.Errorf("on the way %q, the code gets %q, want %q", way, got[way], want)
		}
	}
}

// search fails the test if a text has a planted value, also within base64.
func (p *plantation) search(place, text string) {
	p.t.Helper()

	forms := []string{planted}
	for skipped := range 3 {
		forms = append(forms, base64.StdEncoding.EncodeToString([]byte(planted[skipped:skipped+9])))
	}

	for _, form := range forms {
		if at := strings.Index(text, form); at >= 0 {
			p.t.Errorf("%s has a secret: %q", place, text[max(0, at-150):min(len(text), at+30)])
		}
	}
}

// searchIn is search for a place that must show a text, so that an empty one cannot pass.
func (p *plantation) searchIn(place, text, shown string) {
	p.t.Helper()
	p.search(place, text)

	if !strings.Contains(text, shown) {
		p.t.Errorf("%s does not have %q: %.300q", place, shown, text)
	}
}

// searchPages opens each list, each record that a list links to, and each run.
func (p *plantation) searchPages(at *cluster.Process) {
	u := visit(p.t, at, "/")
	u.sees("Timeline")
	u.evaluate("user.watchRequests()", nil)

	paths := []string{"/", "/calendars", "/limits"}
	for _, run := range p.runs() {
		paths = append(paths, "/runs/"+run.ID)
	}

	var all strings.Builder
	for n := 0; n < len(paths); n++ {
		u.reopen(shownPage{paths[n], ""})

		var content string
		u.evaluate(`document.body.innerHTML + [...document.querySelectorAll("input, textarea")].map(field => field.value)`, &content)
		p.search("the page "+paths[n], content)
		all.WriteString(content)

		var links []string
		u.evaluate(`[...document.links].filter(a => a.host === location.host && !/^\/(docs|api)\b/.test(a.pathname)).map(a => a.pathname)`, &links)
		for _, link := range links {
			if !slices.Contains(paths, link) {
				paths = append(paths, link)
			}
		}
	}

	p.searchIn("the web UI", all.String(), maskedLink)
}

func (p *plantation) searchResponses() {
	for _, operation := range api.Operations() {
		if operation.Has(api.TraitRead) {
			entity, verb, _ := strings.Cut(operation.Name, ".")
			response, _ := p.admin.Ask(patient(p.t), entity, verb, nil) // those that need an id follow
			p.search("the response to "+operation.Name, string(response))
		}
	}

	var output strings.Builder
	for _, run := range p.runs() {
		p.ask("run.get", `{"id": %q}`, run.ID)
		output.WriteString(p.ask("run.logs", `{"id": %q}`, run.ID))
	}
	p.searchIn("the output of the runs", output.String(), maskedLink)

	p.searchIn("the events", p.ask("audit.events", `{"limit": 1000}`), linkPrefix)
	p.searchIn("the log verifier's report", p.ask("audit.verify", `{"wait": %q}`, longest), `"violations":[]`)
	p.searchIn("a search for the secret", p.ask("run.search", `{"text": %q}`, planted), `"records":[]`)
}

func (p *plantation) searchNodes(survivor *cluster.Process) {
	p.searchIn("the feed", p.feed.String(), linkPrefix)
	p.searchIn("the notifications", p.alerts.String(), "failed")

	request := must(http.NewRequestWithContext(patient(p.t), http.MethodGet, "http://"+survivor.HTTP+"/metrics", nil))(p.t)
	metrics, err := http.DefaultClient.Do(request)
	p.check(err)
	defer metrics.Body.Close()
	p.searchIn("the metrics", string(must(io.ReadAll(metrics.Body))(p.t)), "belfry_")

	backup := filepath.Join(p.t.TempDir(), "belfry.tar")
	p.belfry(survivor, "backup", backup)
	p.searchIn("the backup", string(unpack.Backup(p.t, backup)), linkPrefix)

	p.app.Kill()
	p.search("the log of the application's executor", p.app.Stderr())

	for _, n := range p.members.Nodes {
		n.Kill()
		p.search("the log of "+n.Name, n.Stderr())
		p.searchIn("the files of "+n.Name, p.filesOf(n.Dir), linkPrefix)
	}
}

// filesOf returns the content of a data directory, with the events and the store.
func (p *plantation) filesOf(dir string) string {
	var all strings.Builder
	p.check(filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			_, content := unpack.File(p.t, path, must(os.ReadFile(path))(p.t))
			all.Write(content)
		}
		return err
	}))
	return all.String()
}
