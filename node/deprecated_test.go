//nolint:staticcheck // these tests use the deprecated names of several packages together
package node_test

import (
	"bytes"
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/belfryhq/belfry/eventlog"
	eventstream "github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/broker"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/datadir"
	"github.com/belfryhq/belfry/node/grow"
	"github.com/belfryhq/belfry/node/membership"
	"github.com/belfryhq/belfry/node/replica"
	"github.com/belfryhq/belfry/node/retry"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// singleWithAnn starts a single node without an executor, and creates the user ann.
func singleWithAnn(t *testing.T, dir string) (*node.Node, *client.Client) {
	n, err := node.New(node.Config{DataDir: dir, DontListen: true, NoExec: true, Logger: slog.New(slog.DiscardHandler)})
	noError(t, err)
	t.Cleanup(func() { n.Stop(context.Background()) })
	noError(t, n.Start(t.Context()))

	conn, err := n.CallerConn("test")
	noError(t, err)
	c := client.New(conn, api.Admin)
	_, err = c.Users().Create(t.Context(), api.UserInput{ID: "ann"})
	noError(t, err)
	return n, c
}

// growsWith starts two members, while bring prepares the first. Then all three must serve, and know the user ann.
func (m *threeNodes) growsWith(bring func(context.Context) error) {
	ctx, cancel := context.WithTimeout(m.t.Context(), 3*wait.Timeout)
	defer cancel()
	others := make(chan int)
	go func() { others <- m.start(ctx, 1, 2) }()

	if err := bring(ctx); err != nil {
		cancel()
		<-others
		m.t.Fatal(err)
	}

	serving := m.start(ctx, 0)
	serving += <-others
	if serving != 3 {
		m.t.Fatalf("%d members serve, want 3", serving)
	}

	for k := range m.runs {
		c := m.client(k)
		wait.Until(m.t, "the member knows ann", func() bool {
			_, err := c.Users().Get(ctx, "ann")
			return err == nil
		})
	}
}

func TestGrowInitTurnsASingleNodeIntoAMember(t *testing.T) {
	setting.Long(t)
	m := newThreeNodes(t)
	single, _ := singleWithAnn(t, m.cfgs[0].DataDir)
	noError(t, single.Stop(t.Context()))

	if err := grow.Init(t.Context(), node.Config{DataDir: m.cfgs[0].DataDir, DontListen: true}); err == nil {
		t.Fatal("Init accepted a configuration without a cluster")
	}
	m.growsWith(func(ctx context.Context) error { return grow.Init(ctx, m.cfgs[0]) })
}

// savedSingle returns the backup of the event stream of singleWithAnn.
func savedSingle(t *testing.T) (id string, saved eventstream.Saved, content []byte) {
	dir := datadir.Dir{Path: t.TempDir()}
	single, _ := singleWithAnn(t, dir.Path)
	noError(t, single.Stop(t.Context()))
	state, err := membership.StoredState(dir.Path)
	noError(t, err)

	server, err := broker.Start(t.Context(), broker.Config{Name: node.Name, DontListen: true, StoreDir: dir.Store(), Logger: slog.New(slog.DiscardHandler)})
	noError(t, err)
	defer server.Stop()
	conn, err := server.NodeConn("test")
	noError(t, err)

	var file bytes.Buffer
	saved, err = eventstream.SaveWithChecksum(t.Context(), conn, eventlog.DefaultPrefix.Stream(), &file)
	noError(t, err)
	return state.Stream.ID, saved, file.Bytes()
}

// restoreOnAll makes one attempt. The servers sometimes stop replicating a restored stream, and then it times out.
func restoreOnAll(ctx context.Context, founder *node.Founder, saved eventstream.Saved, content []byte) error {
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()

	if err := eventstream.Remove(ctx, founder.Conn, saved.Stream); err != nil {
		return err
	}
	if err := eventstream.Restore(ctx, founder.Conn, saved, bytes.NewReader(content)); err != nil {
		return err
	}

	return retry.Until(ctx, 100*time.Millisecond, func() (bool, error) {
		copies, err := founder.Broker.Copies(ctx, saved.Stream)
		return copies["n1"].Messages > 0 && copies["n1"] == copies["n2"] && copies["n1"] == copies["n3"], err
	})
}

func TestAFounderBringsASavedStream(t *testing.T) {
	setting.Long(t)
	m := newThreeNodes(t)
	id, saved, content := savedSingle(t)
	saved = saved.Marked("restored for a test")
	saved.Config.Replicas = replica.Replicas
	saved.Config.Compression = jetstream.NoCompression

	m.growsWith(func(ctx context.Context) error {
		founder, ctx, err := node.NewFounder(ctx, m.cfgs[0], id, credential.NewText())
		defer founder.Stop(context.Background())
		if err != nil {
			return err
		}
		if err := founder.StartNATS(ctx); err != nil {
			return err
		}

		if err := founder.Retry(ctx, "restore", func() error { return restoreOnAll(ctx, founder, saved, content) }); err != nil {
			return err
		}
		return founder.Members.StreamCreated(ctx, id)
	})
}

// echoRuntime has the methods of release d5bd543. It refuses the code "bad", and returns the data of each run.
type echoRuntime struct{}

func (echoRuntime) Version() string { return "1" }

func (echoRuntime) Check(_ context.Context, name, code string) (wire.Checked, error) {
	if code == "bad" {
		return wire.Checked{Error: &wire.CodeError{Message: name + " is bad"}}, nil
	}
	return wire.Checked{}, nil
}

func (echoRuntime) Run(_ context.Context, spec *wire.RunSpec, _ exec.Callbacks) wire.Outcome {
	return wire.Outcome{Kind: wire.Completed, Result: spec.Data}
}

func TestAnAdaptedRuntimeChecksAndRunsCode(t *testing.T) {
	ctx := t.Context()
	n, c := singleWithAnn(t, t.TempDir())
	conn, err := n.ExecutorConn()
	noError(t, err)
	executor, err := exec.New(exec.Config{Name: node.Name, Slots: 1, Logger: slog.New(slog.DiscardHandler)}, conn, exec.AdaptRuntime(echoRuntime{}))
	noError(t, err)
	noError(t, executor.Start(ctx))
	defer executor.Stop(ctx)

	wait.Until(t, "the function is created", func() bool {
		_, err := c.Functions().Create(ctx, api.FunctionInput{Name: new("echo"), Code: new("good")})
		return err == nil
	})
	run, err := c.RunFunction(ctx, api.Call{ID: "echo", Data: []byte(`{"n":1}`)})
	noError(t, err)
	if run, err := c.WaitRun(ctx, run.ID); err != nil || string(run.Result) != `{"n":1}` {
		t.Errorf("got the result %s, %v, want the data", run.Result, err)
	}

	_, err = c.Functions().Create(ctx, api.FunctionInput{Name: new("other"), Code: new("bad")})
	if err == nil || !strings.Contains(err.Error(), "other is bad") {
		t.Errorf("got %v, want the runtime's error", err)
	}
}
