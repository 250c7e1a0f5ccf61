package cluster_test

import (
	"encoding/json/v2"
	"fmt"
	"mime"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// attachingCode attaches a file outside of steps, and reads it after a replay. With gate, the upload stops before its second
// chunk until that file is removed.
const attachingCode = `import io, os, time
import valstorm

def execute(current_user, name="a.bin", gate=None, times=400000, **kwargs):
    class Content(io.BytesIO):
        reads = 0
        def read(self, size):
            if gate and valstorm.run.attempt == 1 and self.tell() == 512 * 1024:
                self.reads += 1
                if self.reads == 2:  # the first read is for the hash
                    open(gate, "w").close()
                while os.path.exists(gate):
                    time.sleep(0.02)
            return super().read(size)

    reference = valstorm.attach(name, Content(b"abc" * times))
    assert valstorm.step("keep", dict, reference) == reference
    valstorm.sleep(0.01)
    assert valstorm.open(reference).read() == b"abc" * times
    return reference
`

func startAttaching(t *testing.T, c *client.Client, data string) string {
	t.Helper()
	return must[api.Run](t)(c.RunFunction(wait.Context(t), api.Call{ID: "attach", Data: []byte(data)})).ID
}

// endOfAttaching waits for the end of a run, also through a failover.
func endOfAttaching(t *testing.T, c *client.Client, id string) (run api.Run) {
	t.Helper()
	wait.Until(t, "the run has ended", func() bool {
		response, err := c.Forward(wait.Context(t), "", "run", "get", fmt.Appendf(nil, `{"id":%q}`, id))
		return err == nil && json.Unmarshal(response, &run) == nil && run.Finished != 0
	})
	return run
}

// downloadRoute returns the request for the only file of a run.
func downloadRoute(t *testing.T, c *client.Client, id string) string {
	t.Helper()
	run := endOfAttaching(t, c, id)

	var file api.RunFile
	if err := json.Unmarshal(run.Result, &file); err != nil || run.FileCount != 1 {
		t.Fatalf("the run has %d files and the error %+v, want one file", run.FileCount, run.Error)
	}
	return "GET /api/files/" + file.ID
}

func wantAttached(t *testing.T, got httpAnswer) {
	t.Helper()
	if got.body != strings.Repeat("abc", 400_000) {
		t.Errorf("got the status %d and %d bytes, want the file: %.200s", got.status, len(got.body), got.body)
	}
}

func TestAttachedFileIsADownloadForReadersOfResults(t *testing.T) {
	t.Parallel()
	const name = `März; "1".html`
	d := startClosed(t, "--max-file-size", "2MiB")
	c := client.New(d.log, api.Admin)
	create(t, c, "attach", attachingCode)
	route := downloadRoute(t, c, startAttaching(t, c, fmt.Sprintf(`{"name":%q}`, name)))

	got := d.send(route, "", bearer(d.user("ann", "auditor"))...)
	wantAttached(t, got)
	kind, params, _ := mime.ParseMediaType(got.header.Get("Content-Disposition"))
	if kind != "attachment" || params["filename"] != name || got.header.Get("Content-Type") != "application/octet-stream" {
		t.Errorf("got the headers %v, want an attachment named %s", got.header, name)
	}

	for code, got := range map[api.Code]httpAnswer{
		api.Unauthorized: d.send(route, ""),
		api.Forbidden:    d.send(route, "", bearer(d.user("vic", "viewer"))...),
		api.Invalid:      d.send(route+"x", "", bearer(d.admin)...),
		api.NotFound:     d.send(route[:len(route)-8]+"00000000", "", bearer(d.admin)...),
	} {
		if !got.refusedWith(code) {
			t.Errorf("got %d %.200s, want %s", got.status, got.body, code)
		}
	}

	large := endOfAttaching(t, c, startAttaching(t, c, `{"times":700000}`))
	if large.Error == nil || large.Error.Type != "FileError" || !strings.Contains(large.Error.Message, "has more than 2097152 bytes: compress it, or start the nodes with a larger --max-file-size") {
		t.Errorf("got %+v, want a FileError that names the flag", large.Error)
	}
	cluster.Report(t, cluster.Judge(t, d.log))
}

// The accounts of the guide have no permission that is only for files.
func TestAttachedFileOnAnExternalNATSExpires(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	external := cluster.NewNATS(t, 1, guideConfig(t)).URL()
	as := func(user string) string { return strings.Replace(external, "nats://", "nats://"+user+"@", 1) }
	node := cluster.NewMembersOn(t, as("node:night"), 1, "--no-exec", "--keep-files", "1s").Nodes[0]
	node.Start()
	node.ExecutorAt(as("e1:run"), "e1").Start()

	c := node.Client(api.Admin)
	create(t, c, "attach", attachingCode)
	route := downloadRoute(t, c, startAttaching(t, c, `{}`))

	wait.Until(t, "the file has expired", func() bool { return doors{Process: node, t: t}.send(route, "").status == http.StatusNotFound })
}

// One file is attached before the kill, and another one is on its way. A large message is queued.
func TestFilesAndLargeMessagesSurviveKill9OfTheLeader(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	m.Start()
	r := newRoles(t, m)
	r.waitSettled()
	leader := r.leader()
	other := m.Nodes[(slices.Index(m.Nodes, leader)+1)%len(m.Nodes)]
	m.Executor("e1").Start()

	c := other.Client(api.Admin)
	must[api.Function](t)(c.Functions().Create(wait.Context(t), api.FunctionInput{Name: new("attach"), Code: new(attachingCode), Timeout: new("10m")}))
	before := downloadRoute(t, c, startAttaching(t, c, `{}`))

	gate := filepath.Join(t.TempDir(), "gate")
	uploading := startAttaching(t, c, fmt.Sprintf(`{"gate":%q}`, gate))
	wait.Until(t, "the first chunk is stored", func() bool {
		_, err := os.Stat(gate)
		return err == nil
	})

	large := sendLarge(t, other, "")

	leader.Kill()
	os.Remove(gate)

	for _, route := range []string{before, downloadRoute(t, c, uploading)} {
		wantAttached(t, doors{Process: other, t: t}.send(route, ""))
	}
	large.wantRun(t, c)
	cluster.Report(t, cluster.Judge(t, other.Conn()))
}
