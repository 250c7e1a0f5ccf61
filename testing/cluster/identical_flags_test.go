package cluster_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestWrongKeysAndRestoreFlagsAreRefused(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	dir := t.TempDir()
	nodes := filepath.Join(dir, "nodes")
	p := cluster.NewMembers(t, 3).Nodes[0]

	if _, errs, status := p.Belfry("cluster", "secrets", "--nodes", nodes, "--executors", dir); status != 2 || !strings.Contains(errs, "must never get") {
		t.Errorf("with the nodes' keys among the executors' files, the command ends with %d: %s", status, errs)
	}
	if _, errs, status := p.Belfry("cluster", "secrets", "--nodes", nodes, "--executors", filepath.Join(dir, "executors")); status != 0 {
		t.Fatal(errs)
	}

	for want, args := range map[string][]string{
		"does not exist":              {"--cluster-key", filepath.Join(dir, "cluster.key")},
		"contains no cluster key":     {"--cluster-key", filepath.Join(nodes, "executors.key")},
		"is no key of executors":      {"--executors-key", filepath.Join(nodes, "cluster.key")},
		"functions could read":        {"--cluster-key", filepath.Join(nodes, "cluster.key"), "--read", nodes},
		"secrets.key, which contains": {"--secrets-key", filepath.Join(nodes, "secrets.key"), "--read", nodes},
		"needs the file of a backup":  {"--restore-on", "n1"},
		"is no name of a node":        {"--restore-on", "N 1", "--restore", "belfry.tar"},
	} {
		p.Args = args
		if message := p.StartError(2); !strings.Contains(message, want) {
			t.Errorf("%v is refused with %q, want %q in it", args, message, want)
		}
	}
}

func TestClusterSecretsSparesTheOperatorsFiles(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	nodes, executors := t.TempDir(), t.TempDir()
	wantSecrets := func(nodes, executors string, wantStatus int, want string) {
		t.Helper()
		_, errs, status := p.Belfry("cluster", "secrets", "--nodes", nodes, "--executors", executors)
		if status != wantStatus || !strings.Contains(errs, want) {
			t.Errorf("the command ends with %d: %s, want %d and %q", status, errs, wantStatus, want)
		}
	}

	certificate := filepath.Join(executors, "certificate.pem")
	if err := os.WriteFile(certificate, []byte("the operator's"), 0o600); err != nil {
		t.Fatal(err)
	}
	wantSecrets(nodes, executors, 2, "move it away")

	if err := os.Rename(certificate, certificate+".ours"); err != nil {
		t.Fatal(err)
	}
	wantSecrets(nodes, executors, 0, "fingerprint")
	wantSecrets(t.TempDir(), executors, 2, "belongs to other keys")
	wantSecrets(executors, nodes, 2, "must never get")
	wantSecrets(nodes, executors, 0, "fingerprint")
}

// A cluster moves its own keys into files for Secrets, one node after the other. Its executors keep theirs.
func TestAClusterKeepsItsKeysInOtherFiles(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	first := m.Nodes[0]
	key, _, _ := first.Belfry("cluster", "key")
	write := func(dir, name, content string) {
		if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	for _, p := range m.Nodes {
		write(p.Dir, "cluster.key", key)
	}
	m.Start()

	nodes, executors := t.TempDir(), t.TempDir()
	executorsKey := string(must[[]byte](t)(os.ReadFile(filepath.Join(first.Dir, "executors.key"))))
	write(nodes, "cluster.key", key)
	write(nodes, "executors.key", executorsKey)
	if _, errs, status := first.Belfry("cluster", "secrets", "--nodes", nodes, "--executors", executors); status != 0 {
		t.Fatal(errs)
	}
	if got := must[[]byte](t)(os.ReadFile(filepath.Join(executors, "executors.key"))); string(got) != executorsKey {
		t.Error("the executors get a new key")
	}

	if err := errors.Join(first.Stop(), os.Remove(filepath.Join(first.Dir, "cluster.key"))); err != nil {
		t.Fatal(err)
	}
	first.Args = []string{"--no-exec", "--cluster-key", filepath.Join(nodes, "cluster.key"), "--executors-key", filepath.Join(nodes, "executors.key")}
	first.Start()
	for _, p := range m.Nodes[:2] {
		p.ExecutorAt(p.URL, "of-"+p.Name, "--credentials", filepath.Join(executors, "executors.key")).Start()
	}
}

// Nodes that are to restore never found an empty cluster. They say what is missing, and restore once that is fixed.
func TestNoClusterFormsWithoutItsBackup(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	single := cluster.New(t, "--no-exec")
	single.Start()
	file := filepath.Join(t.TempDir(), "belfry.tar")
	if _, errs, status := single.Belfry("backup", file); status != 0 {
		t.Fatal(errs)
	}
	single.Kill()

	m := cluster.NewMembers(t, 3)
	begin := func(restoreOn string) {
		for _, p := range m.Nodes {
			p.Kill()
			p.Args = []string{"--no-exec", "--restore", file, "--restore-on", restoreOn}
			if err := p.Begin(); err != nil {
				t.Fatal(err)
			}
		}
	}
	waitAdvice := func(text string) {
		wait.Until(t, "n1 says: "+text, func() bool {
			out, _, _ := m.Nodes[0].Belfry("cluster", "status", "--http", m.Nodes[0].HTTP)
			return strings.Contains(out, text)
		})
	}

	begin("n4")
	waitAdvice("--restore-on names n4, which is no node of --join")
	begin("n2")
	waitAdvice("node n2 was started before without the backup: empty its data directory")
	loseDirectory(t, m.Nodes[1])
	begin("n2")
	for _, p := range m.Nodes {
		if err := p.Ready(); err != nil {
			t.Fatal(err)
		}
	}

	if wholeStatus(t, m.Client(api.Admin)).Hold == nil {
		t.Error("the cluster does not hold, so it has restored nothing")
	}
}
