package server

import (
	"context"
	"encoding/json/v2"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/clock"
	"github.com/belfryhq/belfry/node/service/login"
	"github.com/belfryhq/belfry/node/web"
	"github.com/belfryhq/belfry/projection"
)

// OIDCConfig describes a provider of OpenID Connect.
type OIDCConfig = login.OIDCConfig

// OIDCAllowed restricts who may log in with OpenID Connect.
type OIDCAllowed = login.OIDCAllowed

// prepareLogins makes the gate that all doors ask. It admits no token until the scheduler has read the log.
func (n *Node) prepareLogins() error {
	if n.cfg.OIDC != nil && !n.closed() {
		return errors.New("--oidc-issuer has no effect while authentication is off: enable it with --login")
	}
	n.logins = login.New(login.Config{Node: n.cfg.name(), Closed: n.closed(), Count: n.metrics.Refused, Logger: n.cfg.Logger})
	n.onStop(n.logins.Stop)
	return nil
}

func (c Config) validateOIDC() error {
	if c.OIDC == nil {
		return nil
	}
	if err := c.OIDC.Validate(); err != nil || c.URL != "" {
		return err
	}
	return errors.New("OpenID Connect needs the address of the web UI: give it with --url, and register URL" + web.CallbackPath + " at the provider")
}

const (
	// providerCheckTimeout bounds how long a provider that is down delays the start.
	providerCheckTimeout = 3 * time.Second
	// providerErrorMax is how many characters of an error are logged. It may quote a whole web page.
	providerErrorMax = 1000
)

// checkProvider only warns, since a problem of SSO must not stop the scheduler. Each login asks the provider again.
func (n *Node) checkProvider(ctx context.Context) {
	if n.cfg.OIDC == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, providerCheckTimeout)
	defer cancel()

	err := login.NewProvider(*n.cfg.OIDC, "").Check(ctx)
	if err != nil {
		n.cfg.Logger.Warn("single sign-on does not work yet: check the provider and --oidc-issuer; tokens and links work", "error", api.Cut(err.Error(), providerErrorMax))
	}
}

// writeLocalAccess lets those who can read the data directory make tokens and links, and see the status, while this process runs.
func (n *Node) writeLocalAccess() {
	written := n.localAccess()
	n.storeLocalAccess(written)
	n.onStop(func() { _ = os.Remove(n.dir.Join(api.LocalAccessFile)) }) // a secret that stays opens nothing
	if n.cfg.TLSCert == "" {
		return
	}
	n.life.Go(func(ctx context.Context) {
		for clock.Tick(ctx, n.cfg.Idle) {
			if now := n.localAccess(); now != written { // the certificate was renewed
				written = now
				n.storeLocalAccess(now)
			}
		}
	})
}

func (n *Node) localAccess() api.LocalAccess {
	local := api.LocalAccess{URL: n.web.URL(), Secret: n.localSecret}
	if isWildcard(n.cfg.HTTPAddr) {
		local.URL = n.web.URLAt("127.0.0.1")
	}
	if n.cert != nil {
		local.Fingerprint = n.cert.fingerprint()
	}
	return local
}

func (n *Node) storeLocalAccess(local api.LocalAccess) {
	raw, _ := json.Marshal(local) // strings only
	if err := n.dir.Replace(api.LocalAccessFile, raw); err != nil {
		n.cfg.Logger.Warn("\"belfry user link --data\" will not work on this node: make room on its disk, and restart it", "error", err)
	}
}

// adviseFirstLogin says how to get into a closed Belfry, as long as no superuser can. It names a command, because logs are
// no place for a secret.
func (n *Node) adviseFirstLogin() {
	if !n.closed() || n.web == nil {
		return
	}
	superuser := ""
	now := eventlog.TimeOf(time.Now())
	opens := func(t projection.Token) bool { return t.Kind != eventlog.TokenLink && t.Only == nil && t.ValidAt(now) }
	_ = n.logins.Look(func(st *projection.State) { // after a defect the node stops
		for _, r := range st.Records(eventlog.EntityUser) { // the oldest comes last
			if u := r.(*projection.User); u.Superuser() {
				if superuser = u.ID; slices.ContainsFunc(u.Tokens, opens) {
					superuser = ""
					return
				}
			}
		}
	})
	if superuser != "" {
		dir, _ := filepath.Abs(n.cfg.DataDir) // the start has opened it
		n.cfg.Logger.Warn("no superuser can log in yet: make a link on this machine, and open it", "run", "belfry user link "+superuser+" --data "+dir)
	}
}
