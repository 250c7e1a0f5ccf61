package compare

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/natstest"
	"github.com/belfryhq/belfry/testing/wait"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// readLog reads a log that TestRequests of testing/sim has kept.
func readLog(t *testing.T, file string) (log []eventlog.Message) {
	t.Helper()
	text, err := os.ReadFile(file)
	must(t, err)
	must(t, json.Unmarshal(text, &log))
	return log
}

// writeBackup returns a backup file with the messages of a log.
func writeBackup(t *testing.T, log []eventlog.Message) (file string) {
	t.Helper()
	const output = "BELFRY_LOGS"
	ctx := wait.Context(t)
	nc := natstest.Connect(t, natstest.Start(t, server.Options{DontListen: true, JetStream: true, StoreDir: t.TempDir()}))
	_, err := natstest.JetStream(t, nc).CreateStream(ctx, jetstream.StreamConfig{Name: output, Subjects: []string{"belfry.logs.>"}})
	must(t, err)
	must(t, eventstream.Create(ctx, nc, eventstream.Config{}))
	events, err := eventstream.Open(ctx, nc, eventstream.Config{AppendTimeout: wait.Timeout})
	must(t, err)
	for _, m := range log {
		must(t, events.Append(ctx, m.Node, m.Seq-1, m.ID, m.Body))
	}
	save := func(ctx context.Context, kind string, to io.Writer) (api.SavedStream, error) {
		stream := map[string]string{api.BackupEvents: cluster.Stream, api.BackupOutput: output}[kind]
		settings, err := eventstream.Save(ctx, nc, stream, to)
		return api.SavedStream{ID: "simulated", Settings: settings}, err
	}
	file = filepath.Join(t.TempDir(), "backup.tar")
	_, err = backup.WriteFile(ctx, backup.Config{Source: save, Prefix: "belfry"}, file)
	must(t, err)
	return file
}

// restore returns a data directory that a program has made of a log. The program has run on it once, so the open
// attempts are interrupted. It has also added a viewer, from whom answers hide fields.
func restore(t *testing.T, program string, log []eventlog.Message) (dir string) {
	t.Helper()
	ctx, p := wait.Context(t), cluster.New(t, "--no-exec")
	p.Program = program
	if out, err := exec.CommandContext(ctx, program, "restore", writeBackup(t, log), "--data", p.Dir).CombinedOutput(); err != nil {
		t.Fatalf("the restore has failed with %v: %s", err, out)
	}
	p.Start()
	c := p.Client(api.Admin)
	_, err := c.Ask(ctx, "user", "create", fields{"id": viewer, "name": viewer})
	must(t, err)
	_, err = c.Ask(ctx, "user", "set_role", fields{"id": viewer, "role": "viewer"})
	must(t, err)
	wait.Until(t, "the open attempts are interrupted", func() bool {
		answer, err := c.Ask(ctx, "run", "list", fields{"status": api.Processing})
		return err == nil && len(decode[page](t, answer).Records) == 0
	})
	must(t, p.Stop())
	return p.Dir
}

// startOnCopy starts a program on a copy of a data directory. The program "" is that of this commit.
func startOnCopy(t *testing.T, program, dir string) *cluster.Process {
	t.Helper()
	p := cluster.New(t, "--no-exec")
	p.Program = program
	cluster.Copy(t, p.Dir, dir)
	p.Start()
	return p
}
