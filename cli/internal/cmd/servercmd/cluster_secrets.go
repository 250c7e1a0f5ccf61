//go:build !windows

package servercmd

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/sys/atomicfile"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/server"
)

type secretsOptions struct {
	nodesDir     string
	executorsDir string
}

// ClusterSecrets is belfry cluster secrets.
func ClusterSecrets() cmdkit.Command {
	var opts secretsOptions
	return cmdkit.Command{
		Name: "secrets", Usage: "create the keys of nodes and executors before the first start, for example for Kubernetes Secrets",
		Notes: "Keys that exist in --nodes are kept. Give them to each node with --cluster-key, --executors-key and --secrets-key.\n" +
			"If the nodes have --tls-cert, executors must not get certificate.pem.",
		Example: `belfry cluster secrets --nodes keys/nodes --executors keys/executors
kubectl create secret generic belfry-nodes --from-file keys/nodes
kubectl create secret generic belfry-executors --from-file keys/executors`,
		Flags: bind.Flags{
			bind.String(&opts.nodesDir, "nodes", "`DIR` for the files of nodes: cluster.key, executors.key and secrets.key").Required(),
			bind.String(&opts.executorsDir, "executors", "`DIR` for the files of executors: executors.key and certificate.pem").Required(),
		},
		Run: opts.run,
	}
}

func (o *secretsOptions) run(_ context.Context, s *cmdkit.Session) error {
	if err := o.makeDirs(); err != nil {
		return err
	}

	key, err := readOrMakeKey(filepath.Join(o.nodesDir, clusterkey.File))
	if err != nil {
		return err
	}
	executorsKey, err := readOrMakeExecutorsKey(filepath.Join(o.nodesDir, credential.File))
	if err != nil {
		return err
	}
	cert, authority, err := key.Certificate(nil)
	if err != nil {
		return err
	}

	if path := o.foreignFile(credential.Fingerprint(cert.Leaf)); path != "" {
		return input.Usagef("%s belongs to other keys than those in %s: move it away, or name another directory with --executors", path, o.nodesDir)
	}

	_, _, err = server.EnsureSecretsKey(o.nodesDir)
	if err != nil {
		return err
	}

	for name, content := range map[string][]byte{credential.File: executorsKey, credential.CertificateFile: authority} {
		if err := atomicfile.Write(filepath.Join(o.executorsDir, name), ".new", content, 0o600); err != nil {
			return fmt.Errorf("%w: name a directory that this user may write to with --executors", err)
		}
	}

	s.Term.Note("%s has the keys of nodes, and %s the files of executors; callers verify the nodes with the fingerprint %s",
		o.nodesDir, o.executorsDir, credential.Fingerprint(cert.Leaf))
	return nil
}

// foreignFile returns a file in --executors whose content the command would destroy, or "".
func (o *secretsOptions) foreignFile(fingerprint string) string {
	path := filepath.Join(o.executorsDir, credential.CertificateFile)
	raw, err := os.ReadFile(path)
	if err == nil && credential.FingerprintOfPEM(raw) != fingerprint {
		return path
	}

	path = filepath.Join(o.executorsDir, credential.File)
	own, _ := credential.Read(filepath.Join(o.nodesDir, credential.File)) // it has just been read or made
	found, err := credential.Read(path)
	if err == nil && found != own {
		return path
	}
	return ""
}

// makeDirs refuses directories that would give executors the cluster key.
func (o *secretsOptions) makeDirs() error {
	for _, dir := range []string{o.nodesDir, o.executorsDir} {
		if err := makeKeyDir(dir); err != nil {
			return input.Usagef("%v: name directories that this user may write to", err)
		}
	}

	nodes, err := realPath(o.nodesDir)
	if err != nil {
		return err
	}
	executors, err := realPath(o.executorsDir)
	if err != nil {
		return err
	}

	_, err = os.Lstat(filepath.Join(executors, clusterkey.File))
	hasKey := err == nil
	if hasKey || within(nodes, executors) {
		return input.Usagef("--executors %s would contain the cluster key, which executors must never get: name two separate directories", o.executorsDir)
	}
	return nil
}

func readOrMakeKey(path string) (clusterkey.Key, error) {
	key, err := clusterkey.Read(path)
	if err != nil || !key.IsZero() {
		return key, err
	}

	key = clusterkey.New()
	if err := key.Create(path); err != nil {
		return key, fmt.Errorf("%w: name a directory that this user may write to with --nodes", err)
	}
	return key, nil
}

func readOrMakeExecutorsKey(path string) ([]byte, error) {
	if _, err := credential.Make(path); err != nil {
		return nil, err
	}
	return os.ReadFile(path)
}
