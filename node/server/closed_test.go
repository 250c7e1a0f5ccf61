package server

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/storage/backup"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/testing/wait"
)

func must[T any](t *testing.T, get func() (T, error)) T {
	t.Helper()
	value, err := get()
	if err != nil {
		t.Fatal(err)
	}
	return value
}

func quietConfig(t *testing.T) Config {
	t.Helper()
	return Config{
		DataDir: t.TempDir(), NATSAddr: "127.0.0.1:0", HTTPAddr: "127.0.0.1:0", RaftAddr: "127.0.0.1:0", NoExec: true, Logger: slog.New(slog.DiscardHandler),
	}
}

func keyIn(t *testing.T, dir string) clusterkey.Key {
	t.Helper()
	return must(t, func() (clusterkey.Key, error) { return clusterkey.Read(filepath.Join(dir, clusterkey.File)) })
}

// mode opens the data directory as a start does, without any port. It returns open, insecure, closed, or the error.
func mode(t *testing.T, cfg Config) string {
	t.Helper()
	n := must(t, func() (*Node, error) { return New(cfg) })
	defer n.Stop(context.Background())
	n.dir = must(t, func() (*datadir.Dir, error) { return datadir.Open(cfg.DataDir, n.cfg.identity()) })
	defer n.dir.Close()
	switch err := n.openKey(); {
	case err != nil:
		return err.Error()
	case n.closed():
		return "closed"
	case n.insecure():
		return "insecure"
	}
	return "open"
}

func TestHowABelfryBecomesClosed(t *testing.T) {
	type change = func(*Config)
	login, insecure := func(c *Config) { c.Login = true }, func(c *Config) { c.Insecure = true }
	public := func(c *Config) { c.HTTPAddr = "0.0.0.0:8420" }
	joins := func(addr string) change {
		return func(c *Config) { c.Cluster = &ClusterConfig{Name: "n1", Join: []string{addr}} }
	}
	withKey := func(c *Config) { _ = clusterkey.New().Create(filepath.Join(c.DataDir, clusterkey.File)) }
	ranBefore := func(c *Config) { mode(t, *c) }
	keyLost := func(c *Config) { _ = os.Remove(filepath.Join(c.DataDir, clusterkey.File)) }
	for name, c := range map[string]struct {
		given []change
		want  string
	}{
		"on loopback":                         {nil, "open"},
		"behind a proxy":                      {[]change{func(c *Config) { c.Advertise = "belfry.example" }}, "open"},
		"with --login":                        {[]change{ranBefore, login}, "closed"},
		"a first start that others reach":     {[]change{public}, "closed"},
		"the same with --insecure":            {[]change{public, insecure}, "insecure"},
		"a later start that others reach":     {[]change{ranBefore, public}, "add --login"},
		"a key in an empty directory":         {[]change{withKey, joins("10.0.0.2:7420")}, "closed"},
		"a key and --insecure":                {[]change{withKey, public, insecure}, "closed"},
		"a member on another machine":         {[]change{joins("10.0.0.2:7420")}, "belfry cluster key"},
		"a member with --login":               {[]change{joins("127.0.0.1:1"), login}, "belfry cluster key"},
		"a member that advertises a name":     {[]change{joins("127.0.0.1:1"), func(c *Config) { c.Advertise = "n1.example" }}, "--advertise n1.example is not a loopback"},
		"a lost key, even with --insecure":    {[]change{withKey, ranBefore, keyLost, insecure}, "authentication is on, and"},
		"a lost key of one node, and --login": {[]change{withKey, ranBefore, keyLost, login}, "closed"},
	} {
		cfg := quietConfig(t)
		for _, given := range c.given {
			given(&cfg)
		}
		if got := mode(t, cfg); got != c.want && (!strings.Contains(c.want, " ") || !strings.Contains(got, c.want)) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestARefusedFirstStartKeepsOnlyTheKeyThatItFound(t *testing.T) {
	for _, found := range []clusterkey.Key{{}, clusterkey.New()} {
		cfg := quietConfig(t)
		cfg.Login, cfg.NoExec, cfg.Python = true, false, "/no/python"
		path := filepath.Join(cfg.DataDir, clusterkey.File)
		if !found.IsZero() {
			_ = os.WriteFile(path, []byte(found.Text()), 0o644)
		}
		n := must(t, func() (*Node, error) { return New(cfg) })
		if n.Start(t.Context()) == nil || n.Stop(t.Context()) != nil || keyIn(t, cfg.DataDir) != found {
			t.Error("the start was not refused, or has changed the key")
		}
		if info, err := os.Stat(path); err == nil && info.Mode().Perm() != 0o600 {
			t.Errorf("the key has the mode %v, want it private", info.Mode())
		}
	}
}

func TestTheRestoreOfAClosedBelfryIsClosed(t *testing.T) {
	t.Parallel()
	cfg, ctx := quietConfig(t), wait.Context(t)
	cfg.Login = true
	n := must(t, func() (*Node, error) { return New(cfg) })
	defer n.Stop(context.Background())
	if err := n.Start(ctx); err != nil {
		t.Fatal(err)
	}
	save := func(source backup.Source) func() (*backup.File, error) {
		path := filepath.Join(t.TempDir(), "backup.tar")
		_, err := backup.WriteFile(ctx, backup.Config{Source: source, Prefix: "belfry"}, path)
		if raw, _ := os.ReadFile(path); err != nil || bytes.Contains(raw, []byte(strings.TrimSpace(n.key.Text()))) {
			t.Fatalf("the backup has failed, or has the key: %v", err)
		}
		return func() (*backup.File, error) { return backup.Open(path) }
	}
	conn, err := n.CallerConn("backup")
	if err != nil {
		t.Fatal(err)
	}
	running := save(client.New(conn, api.Admin).SaveStream)
	_ = n.Stop(ctx)
	dir := must(t, func() (*datadir.Dir, error) { return datadir.OpenExisting(cfg.DataDir, "--data") })
	stopped := save(backup.Stopped{Dir: dir, Store: dir.Store(), Logger: cfg.Logger}.Save)
	_ = dir.Close()

	for name, open := range map[string]func() (*backup.File, error){"running": running, "stopped": stopped} {
		single, member := quietConfig(t), quietConfig(t)
		single.Restore, member.Restore = must(t, open), must(t, open)
		if err := Restore(ctx, single); err != nil || keyIn(t, single.DataDir).IsZero() || keyIn(t, single.DataDir) == n.key {
			t.Errorf("%s: got error %v, want a node with a new key", name, err)
		}
		member.Insecure, member.Cluster = true, &ClusterConfig{Name: "n1", Expect: 3, Join: []string{"127.0.0.1:1", "127.0.0.1:2"}}
		if got := mode(t, member); !strings.Contains(got, "the backup is of a Belfry with authentication on") {
			t.Errorf("%s: a cluster without a key is %q, want it refused", name, got)
		}
		_ = member.Restore.Close()
	}
	initKeepsTheKey(t, cfg, n.key)
}

func initKeepsTheKey(t *testing.T, cfg Config, key clusterkey.Key) {
	t.Helper()
	cfg.Login, cfg.Cluster = false, &ClusterConfig{Name: "n1", Expect: 3, Join: []string{"127.0.0.1:1", "127.0.0.1:2"}}
	cfg.Restore = must(t, func() (*backup.File, error) { return InitCluster(t.Context(), cfg) })
	defer cfg.Restore.Close()
	if keyIn(t, cfg.DataDir) != key || keyIn(t, filepath.Join(cfg.DataDir, datadir.Former)) != key {
		t.Error("after cluster init, the member or the former single node lacks the key")
	}
}

func TestACertificateIsReadAgainWhenItsFilesChange(t *testing.T) {
	dir := t.TempDir()
	c := &certificate{certFile: filepath.Join(dir, "cert.pem"), keyFile: filepath.Join(dir, "key.pem"), log: slog.New(slog.DiscardHandler)}
	at := time.Now()
	write := func(file, kind string, raw []byte) {
		at = at.Add(time.Hour)
		if err := errors.Join(os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: raw}), 0o600), os.Chtimes(file, at, at)); err != nil {
			t.Fatal(err)
		}
	}
	former := ""
	for range 2 {
		next, _, err := clusterkey.New().Certificate(nil)
		if err != nil {
			t.Fatal(err)
		}
		write(c.certFile, "CERTIFICATE", next.Leaf.Raw)
		if former != "" && c.fingerprint() != former {
			t.Error("the node does not keep its certificate while only one file is new")
		}
		write(c.keyFile, "PRIVATE KEY", must(t, func() ([]byte, error) { return x509.MarshalPKCS8PrivateKey(next.PrivateKey) }))
		if former = c.fingerprint(); former != credential.Fingerprint(next.Leaf) {
			t.Error("the node does not show the new certificate")
		}
	}
	if got := (&Node{cert: c}).certificateExpiry(); !got.Equal(c.current.Leaf.NotAfter) {
		t.Errorf("the metrics get the expiry %v, want that of the new certificate", got)
	}
	valid := c.problem()
	if c.current.Leaf.NotAfter = time.Now(); valid != "" || c.problem() == "" {
		t.Errorf("got the problem %q before the expiry, and %q after it", valid, c.problem())
	}
}
