package broker

import (
	"bufio"
	"errors"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/testing/wait"
)

func newSecret(t *testing.T) credential.Secret {
	t.Helper()
	return must(credential.Make(filepath.Join(t.TempDir(), credential.File)))(t)
}

// connectWithKey connects over TCP with a name and a key.
func connectWithKey(t *testing.T, b *Broker, name string, key nkeys.KeyPair) (*nats.Conn, error) {
	t.Helper()
	quiet := func(*nats.Conn, *nats.Subscription, error) {} // tests look at LastError
	conn, err := nats.Connect(b.ClientURL(), nats.Name(name), nats.Nkey(must(key.PublicKey())(t), key.Sign), nats.Timeout(wait.Timeout), nats.ErrorHandler(quiet))
	if err == nil {
		t.Cleanup(conn.Close)
	}
	return conn, err
}

// An executor that connects over TCP may use only the subjects of its own name.
func TestAnExecutorOverTCPUsesOnlyItsOwnSubjects(t *testing.T) {
	s := newSecret(t)
	b := start(t, func(c *Config) { c.ExecutorSecret = s })
	stream := createStream(t, must(b.NodeConn("node"))(t))
	executor := must(connectWithKey(t, b, "far", must(s.Key("far"))(t)))(t)

	node := must(b.NodeConn("test"))(t)
	for _, subject := range []string{"belfry.announce.far", "belfry.result.far.63", "belfry.schedule.far.63", "belfry.logs.far.run_1.1"} {
		messages := must(node.SubscribeSync(subject))(t)
		flush(t, node)
		if err := executor.Publish(subject, []byte("said")); err != nil {
			t.Fatal(err)
		}
		if msg := must(messages.NextMsg(wait.Timeout))(t); string(msg.Data) != "said" {
			t.Fatalf("%s: got %s, want said", subject, msg.Data)
		}
	}
	runs := must(executor.SubscribeSync("belfry.run.*.far"))(t)
	flush(t, executor)
	if err := node.Publish("belfry.run.default.far", []byte("run")); err != nil {
		t.Fatal(err)
	}
	must(runs.NextMsg(wait.Timeout))(t)

	for _, subject := range append(streamWrites(),
		"belfry.announce.e1", "belfry.result.e1.3", "belfry.logs.e1.run.1", "belfry.announce.near",
		"belfry.api.admin.item.create", "_INBOX_e1.x", "_INBOX_NODE.x", "_INBOX.x",
	) {
		wantPublishRefused(t, executor, subject)
	}
	for _, subject := range []string{">", "belfry.run.*.e1", "belfry.run.>", "belfry.exec.e1.>", "belfry.exec.near.>", "_INBOX_e1.>"} {
		wantSubscribeRefused(t, executor, subject)
	}
	wantStreamUnchanged(t, stream)
}

// The message of a run has the values of its secrets.
func TestOnlyItsExecutorReceivesARun(t *testing.T) {
	s := newSecret(t)
	b := start(t, func(c *Config) { c.ExecutorSecret = s })
	node := must(b.NodeConn("node"))(t)
	executor := must(connectWithKey(t, b, "far", must(s.Key("far"))(t)))(t)

	for _, subject := range []string{"belfry.run.billing.near", "belfry.run.default.*", "belfry.*.*.near", "*.*.*.*", "belfry.node.>"} {
		wantSubscribeRefused(t, executor, subject)
	}

	runs := must(executor.SubscribeSync("belfry.run.*.far"))(t)
	flush(t, executor)
	for _, subject := range []string{"belfry.run.billing.near", "belfry.run.default.near", "belfry.run.default.far"} {
		if err := node.Publish(subject, nil); err != nil {
			t.Fatal(err)
		}
	}
	if first := must(runs.NextMsg(wait.Timeout))(t); first.Subject != "belfry.run.default.far" {
		t.Errorf("the executor has received %s", first.Subject)
	}
}

func TestAnExecutorWithoutItsKeyIsRefused(t *testing.T) {
	s := newSecret(t)
	b := start(t, func(c *Config) { c.ExecutorSecret = s })
	withoutSecret := start(t, nil)
	far := must(s.Key("far"))(t)
	for name, try := range map[string]func() (*nats.Conn, error){
		"the key of another name":             func() (*nats.Conn, error) { return connectWithKey(t, b, "near", far) },
		"no name":                             func() (*nats.Conn, error) { return connectWithKey(t, b, "", far) },
		"another node's secret":               func() (*nats.Conn, error) { return connectWithKey(t, b, "far", must(newSecret(t).Key("far"))(t)) },
		"a random key":                        func() (*nats.Conn, error) { return connectWithKey(t, b, "far", must(nkeys.CreateUser())(t)) },
		"the name of the node's own executor": func() (*nats.Conn, error) { return connectWithKey(t, b, "e1", must(s.Key("e1"))(t)) },
		"a name that is a wildcard":           func() (*nats.Conn, error) { return connectWithKey(t, b, "*", must(s.Key("*"))(t)) },
		"a name with a dot":                   func() (*nats.Conn, error) { return connectWithKey(t, b, "a.b", must(s.Key("a.b"))(t)) },
		"a broker without a secret":           func() (*nats.Conn, error) { return connectWithKey(t, withoutSecret, "far", far) },
		"a key made without a secret": func() (*nats.Conn, error) {
			return connectWithKey(t, withoutSecret, "far", must(credential.Secret{}.Key("far"))(t))
		},
		"the right key and the signature of another": func() (*nats.Conn, error) {
			return nats.Connect(b.ClientURL(), nats.Name("far"), nats.Nkey(must(far.PublicKey())(t), must(s.Key("near"))(t).Sign))
		},
		"the right key and an old signature": func() (*nats.Conn, error) {
			return nats.Connect(b.ClientURL(), nats.Name("far"), nats.Nkey(must(far.PublicKey())(t), func([]byte) ([]byte, error) {
				return far.Sign([]byte("an earlier nonce"))
			}))
		},
	} {
		conn, err := try()
		if err == nil {
			conn.Close()
		}
		if !errors.Is(err, nats.ErrAuthorization) {
			t.Errorf("%s: got %v, want ErrAuthorization", name, err)
		}
	}
}

// The server demands no credentials, so clients without any can connect.
func TestCallersAreNotAskedForCredentials(t *testing.T) {
	b := start(t, func(c *Config) { c.ExecutorSecret = newSecret(t) })
	conn := must(net.Dial("tcp", strings.TrimPrefix(b.ClientURL(), "nats://")))(t)
	defer func() { _ = conn.Close() }()
	greeting := must(bufio.NewReader(conn).ReadString('\n'))(t)
	if !strings.HasPrefix(greeting, "INFO ") || strings.Contains(greeting, `"auth_required":true`) {
		t.Errorf("got the greeting %s, want INFO without auth_required", greeting)
	}
}
