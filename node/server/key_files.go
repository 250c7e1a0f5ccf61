package server

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
)

// readKey returns the key of Config.ClusterKey, or else that in the data directory. It is zero if that has none.
func (c Config) readKey() (clusterkey.Key, error) {
	path := c.ClusterKey
	if path == "" {
		path = filepath.Join(c.DataDir, clusterkey.File)
	}

	key, err := clusterkey.Read(path)
	if err == nil && key.IsZero() && c.ClusterKey != "" {
		err = fmt.Errorf(`--cluster-key %s does not exist: name the cluster.key of the other nodes, or make one with "belfry cluster secrets"`, path)
	}
	if err != nil {
		return key, &LastingError{Err: err}
	}
	return key, nil
}

// readExecutorsKey returns the content of the file Config.ExecutorsKey, or nil without one.
func (c Config) readExecutorsKey() ([]byte, error) {
	switch {
	case c.ExecutorsKey == "":
		return nil, nil
	case c.external() != nil:
		return nil, &LastingError{Err: errors.New("--executors-key has no effect with --nats, where executors log in to that NATS: leave it out")}
	}

	if _, err := credential.Read(c.ExecutorsKey); err != nil {
		return nil, &LastingError{Err: fmt.Errorf(`--executors-key %s cannot be read, or is no key of executors: name the executors.key of the other nodes, or make one with "belfry cluster secrets"`, c.ExecutorsKey)}
	}
	return os.ReadFile(c.ExecutorsKey)
}

// storeExecutorsKey copies Config.ExecutorsKey into the data directory, where the node and executors on its machine read it.
func (n *Node) storeExecutorsKey() error {
	text, err := n.cfg.readExecutorsKey()
	if text == nil || err != nil {
		return err
	}
	return n.dir.Replace(credential.File, text)
}
