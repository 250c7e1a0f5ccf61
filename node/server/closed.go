package server

import (
	"context"
	"errors"
	"fmt"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/problem"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/storage/datadir"
)

// closed tells whether the node has a cluster key, so that every connection logs in. It is valid from openDirectory on.
func (n *Node) closed() bool { return !n.key.IsZero() }

// insecure tells whether other machines reach a node that has no login.
func (n *Node) insecure() bool { return !n.closed() && n.cfg.reachable() != "" }

// fillStatus fills in the members, their health, and who may connect.
func (n *Node) fillStatus(ctx context.Context, st *api.ClusterStatus) {
	n.health.Status(ctx, st)
	n.addDiskSpeeds(st)
	n.addAppStatus(st)
	n.addBackupStatus(st)
	n.fileUsage.addTo(st)
	st.Closed, st.Insecure = n.closed(), n.insecure()
	problem.Add(st, problem.CertificateExpired, n.cert.problem())
}

func (c Config) validateAccess() error {
	switch {
	case c.Login && c.Insecure:
		return errors.New("--login turns authentication on, and --insecure leaves it off: keep one")
	case c.Login && c.AllowLocalUsers:
		return errors.New("--login makes every client need a token, and --allow-local-users admits clients without one: keep one")
	case (c.TLSCert == "") != (c.TLSKey == ""):
		return errors.New("--tls-cert and --tls-key belong together: give both")
	}
	return nil
}

// openKey reads or makes the cluster key. The directory remembers that it had one, so a lost key never opens the Belfry.
func (n *Node) openKey() (err error) {
	if n.key, err = n.cfg.clusterKey(n.dir); err != nil {
		return err
	}
	if n.insecure() {
		n.cfg.Logger.Warn("everybody who reaches this node may do everything, and nothing is encrypted: close the Belfry with a cluster key")
	}
	if !n.closed() {
		return nil
	}
	if n.nodeTLS, err = n.key.NodeTLS(); err != nil {
		return err
	}
	credential.Protect(n.dir.Join(clusterkey.File), n.cfg.Logger)
	if n.cfg.Insecure {
		n.cfg.Logger.Warn("--insecure has no effect, because the cluster key closes this Belfry: leave the flag out")
	}
	if n.cfg.AllowLocalUsers {
		n.cfg.Logger.Warn("--allow-local-users has no effect, because authentication is on: leave the flag out")
	}
	return n.dir.Update(func(i *datadir.Identity) { i.Closed = true })
}

// clusterKey returns the key in dir, and makes one if the node needs it and may. An open Belfry has the zero Key.
func (c Config) clusterKey(dir *datadir.Dir) (clusterkey.Key, error) {
	path := dir.Join(clusterkey.File)
	key, err := c.readKey()
	if err != nil {
		return key, err
	}
	why, mayMake := c.needsKey(dir)
	switch {
	case !key.IsZero() || why == "":
		return key, nil
	case c.Cluster != nil && len(c.Cluster.Join) > 0: // each node would make another one
		err = fmt.Errorf("%s, and %s is missing: copy it from another node; for the first node, make it with \"belfry cluster key --data %s\"", why, path, dir.Path)
	case !mayMake:
		err = fmt.Errorf("%s, and %s is missing: add --login to make a key; all callers then need a token", why, path)
	default:
		key = clusterkey.New()
		c.Logger.Info("making a cluster key: all callers need a token", "reason", why, "file", path)
		return key, key.Create(path)
	}
	if !c.Login && !dir.Identity.Closed && !c.restoresClosed() {
		err = fmt.Errorf("%w; or add --insecure to run without authentication", err)
	}
	return key, &LastingError{Err: err}
}

// needsKey returns why the node must not start open, or "". mayMake is false for a directory in use, unless the operator asks
// for a key: a new one would lock out its callers.
func (c Config) needsKey(dir *datadir.Dir) (why string, mayMake bool) {
	switch {
	case c.Login:
		return "--login is given", true
	case c.restoresClosed():
		return "the backup is of a Belfry with authentication on", true
	case dir.Identity.Closed:
		return "authentication is on", false
	case c.reachable() != "" && !c.Insecure:
		return c.reachable() + " is not a loopback address", dir.WasEmpty()
	}
	return "", false
}

func (c Config) restoresClosed() bool { return c.Restore != nil && c.Restore.Manifest.Closed }
