package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

func TestAStartDeletesOnlyACertificateThatANodeWrote(t *testing.T) {
	n := &Node{cfg: quietConfig(t), dir: &datadir.Dir{Path: t.TempDir()}}
	path := n.dir.Join(credential.CertificateFile)
	clear := func(content []byte) (left []string, err error) {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		err = n.clearCertificateFile()
		left, _ = filepath.Glob(path + "*")
		return left, err
	}

	_, own, _ := clusterkey.New().Certificate(nil)
	if left, err := clear(own); err != nil || len(left) > 0 {
		t.Errorf("a node's certificate leaves %v and %v, want nothing", left, err)
	}

	n.cfg.TLSCert = path
	if left, err := clear([]byte("the operator's")); len(left) != 1 || left[0] != path || err == nil || !strings.Contains(err.Error(), "rename") {
		t.Errorf("the file of --tls-cert leaves %v and %v, want the file and an error", left, err)
	}

	n.cfg.TLSCert = n.dir.Join("ours.pem")
	if err := os.Rename(path, n.cfg.TLSCert); err != nil {
		t.Fatal(err)
	}
	if left, err := clear([]byte("another")); err != nil || len(left) != 1 || left[0] == path {
		t.Errorf("another file leaves %v and %v, want it under a new name", left, err)
	}
}
