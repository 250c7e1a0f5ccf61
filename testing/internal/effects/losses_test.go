package effects_test

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// hook creates a hook, and returns the path of its URL.
func (n *node) hook(name string, settings ...fields) string {
	url := ask[api.Hook](n, "hook.create", merged(fields{"name": name, "subject": name}, settings...)).URL
	return url[strings.Index(url, api.HookPath):]
}

// post delivers a body, and returns the status; 0 without a response.
func post(address, path, body string) int {
	response, err := http.Post("http://"+address+path, "application/json", strings.NewReader(body))
	if err != nil {
		return 0
	}
	defer response.Body.Close()

	io.Copy(io.Discard, response.Body)
	return response.StatusCode
}

// restartFromLog restarts the node without its store.
func (n *node) restartFromLog() {
	n.must(n.process.Stop())
	n.must(os.RemoveAll(filepath.Join(n.process.Dir, datadir.StoreDir)))
	n.process.Start()
	n.client = n.process.Client(api.Admin)
}

// restoreFromBackup moves the node to a new directory, and ends its recovery mode.
func (n *node) restoreFromBackup() {
	backup := filepath.Join(n.dir, "backup.tar")
	n.paste("belfry backup " + backup)
	n.must(n.process.Stop())

	n.process.Dir = filepath.Join(n.dir, "restored")
	n.paste("belfry restore " + backup + " --data " + n.process.Dir)
	n.process.Start()
	n.client = n.process.Client(api.Admin)
	n.paste("belfry cluster resume --overdue run")
}

func (n *node) attention() []api.Attention {
	return ask[api.FailuresView](n, "run.failures", fields{}).Attention
}

func (n *node) wantMetrics(lines ...string) {
	n.t.Helper()
	response, err := http.Get("http://" + n.process.HTTP + "/metrics")
	n.must(err)
	defer response.Body.Close()

	all, err := io.ReadAll(response.Body)
	n.must(err)
	for _, line := range lines {
		if !strings.Contains(string(all), line+"\n") {
			n.t.Errorf("the metrics lack %s", line)
		}
	}
}

func TestRefusedDeliveriesNeedAttention(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	secrets := filepath.Join(t.TempDir(), "secrets.env")
	if err := os.WriteFile(secrets, []byte("SIGNING=only-for-this-test\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	n := startNode(t, "--secrets-file", secrets)
	shop := n.hook("shop", fields{"id_from": "body.id"})
	n.function("ship", "pass")
	n.do("rule.create", fields{"name": "whole event", "subject": "shop", "function": "ship", "after": "1d"})

	for _, delivery := range [][2]string{
		{shop, `{"id":1}`},
		{shop, `{}`},
		{shop, `{"id":2,"text":"` + strings.Repeat("x", 2*api.MessageBytesMax) + `"}`},
		{shop, strings.Repeat(" ", 8<<20)},
		{shop + "x", `{}`},
		{api.HookPath + "hok_unknown_x", `{}`},
		{n.hook("signed", fields{"signature": "github", "secret": "SIGNING"}), `{}`},
		{n.hook("early", fields{"signature": "github", "secret": "MISSING"}), `{}`},
	} {
		post(n.process.HTTP, delivery[0], delivery[1])
	}
	for _, query := range []string{"", "?event=paid"} { // a probe, and an event that is refused
		response, err := http.Get("http://" + n.process.HTTP + shop + query)
		n.must(err)
		response.Body.Close()
	}
	n.wantMetrics(`belfry_hook_refusals_total{hook="shop",reason="too_large"} 2`, `belfry_hook_refusals_total{hook="shop",reason="signature"} 0`,
		`belfry_hook_refusals_total{hook="",reason="wrong_url"} 1`)

	n.restartFromLog()
	got := map[string]int{}
	for _, a := range n.attention() {
		got[a.Hook.Name+" "+a.Reason] = a.Count
		n.paste(a.Remedy + " && belfry run resolve " + a.ID)
	}

	want := map[string]int{"shop invalid": 2, "shop too_large": 2, "shop wrong_url": 1, "signed signature": 1, "early unavailable": 1}
	if left := n.attention(); !maps.Equal(got, want) || len(left) > 0 {
		t.Errorf("got %v, want %v; after the dismissals: %v", got, want, left)
	}
}

func TestRefusalsOfAllMembersNeedAttention(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	n := &node{t: t, process: m.Nodes[0], client: m.Client(api.Admin)}
	shop := n.hook("shop", fields{"id_from": "body.id"})

	awaitRefusals := func(want int) {
		wait.Until(t, fmt.Sprint(want, " refusals need attention"), func() bool {
			view, _ := try[api.FailuresView](n, "run.failures", fields{})
			count := 0
			for _, a := range view.Attention {
				count += a.Count
			}
			return count == want && len(view.Unanswered) == 0
		})
	}

	for _, member := range m.Nodes {
		post(member.HTTP, shop, `{}`)
	}
	awaitRefusals(3)

	n.must(m.Nodes[1].Stop())
	n.must(m.Nodes[2].Stop())
	post(m.Nodes[0].HTTP, shop, `{}`) // without a quorum
	m.StartOf(m.Nodes[1], m.Nodes[2])
	awaitRefusals(4)
}

func TestKeptMessagesRunInOrderAfterARestartAndARestore(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	n := startNode(t)
	n.function("ship", "note(n)")
	n.do("rule.create", fields{"name": "ship", "subject": "shop", "function": "ship", "one_at_a_time": true, "data": fields{"n": "{{ event.n }}"}})
	shop := n.hook("shop")
	deliver := func(number int) { post(n.process.HTTP, shop, fmt.Sprintf(`{"n":%d}`, number)) }

	if said := n.paste("belfry rule pause ship --keep-messages=false"); !strings.Contains(said, "messages will be dropped") {
		t.Errorf("the pause says: %s", said)
	}
	deliver(0)
	n.wantMetrics(`belfry_messages_dropped_total{reason="paused",rule="ship"} 1`)
	n.paste(n.attention()[0].Remedy)

	deliver(1)
	n.restartFromLog()
	deliver(2)
	dropped := n.attention()[0]
	n.restoreFromBackup()
	deliver(3)
	post(n.process.HTTP, shop, `{"unfit":true}`)
	if notes := n.notes(); len(notes) > 0 {
		t.Fatalf("%v ran during the pause", notes)
	}

	n.paste("belfry rule resume ship")
	wait.Until(t, "the kept messages have run in order", func() bool { return slices.Equal(n.notes(), []string{"1", "2", "3"}) })

	failed := n.attention()[0]
	if shown := n.paste(dropped.Remedy + " && " + failed.Remedy); !strings.Contains(shown, "resumed") || !strings.Contains(shown, "unfit") {
		t.Errorf("the remedies show: %s", shown)
	}
	n.paste("belfry audit verify")
}
