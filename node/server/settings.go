package server

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service"
)

// renewalWindow is how long a node that has read a certificate of another authority still agrees with members that have not.
const renewalWindow = time.Hour

// settings tells the other members how this node was started.
func (n *Node) settings() service.MemberSettings {
	dir, _ := filepath.Abs(n.cfg.DataDir) // the start has opened it
	general := []service.Setting{
		service.PublicSetting("--url", normalURL(n.cfg.URL)),
		service.PublicSetting("--executor-timeout", eventlog.Duration(n.cfg.ExecutorTimeout).String()),
	}

	return service.MemberSettings{
		Started: api.ClusterSettings{Node: n.cfg.name(), DataDir: dir, Flags: n.cfg.Flags},
		Shared:  slices.Concat(general, n.cert.settings(n.cfg.URL), n.loginSettings(), n.cfg.fileSettings()),
	}
}

// normalURL removes the differences that browsers ignore, and a user with a password.
func normalURL(text string) string {
	u, err := url.Parse(text)
	if err != nil || text == "" {
		return ""
	}

	defaultPort := map[string]string{"http": ":80", "https": ":443"}[u.Scheme]
	return u.Scheme + "://" + strings.TrimSuffix(strings.ToLower(u.Host), defaultPort) + strings.TrimRight(u.Path, "/")
}

// loginSettings has an entry for each field of OIDCConfig.
func (n *Node) loginSettings() []service.Setting {
	oidc := n.cfg.OIDC
	if oidc == nil {
		return []service.Setting{service.PrivateSetting("--oidc-issuer", "")}
	}

	// With the cluster key in the digest, a reader of the nodes' messages cannot test guesses.
	secret := hmac.New(sha256.New, []byte(n.key.Text()))
	secret.Write([]byte(oidc.Secret))

	allowed := cmp.Or(oidc.Allowed, &OIDCAllowed{})
	return []service.Setting{
		service.PrivateSetting("--oidc-issuer", oidc.Issuer),
		service.PrivateSetting("--oidc-client", oidc.Client),
		service.PrivateSetting("--oidc-secret-file", hex.EncodeToString(secret.Sum(nil))),
		service.PrivateSetting("--oidc-role", string(cmp.Or(oidc.Role, eventlog.RoleNone))),
		service.PrivateSetting("--oidc-trust-email", strconv.FormatBool(oidc.TrustEmail)),
		service.PrivateSetting("--oidc-domain", asSet(strings.Fields(strings.ToLower(strings.Join(allowed.Domains, " "))))),
		service.PrivateSetting("--oidc-group", asSet(allowed.Groups)),
		service.PrivateSetting("--oidc-groups-claim", cmp.Or(oidc.GroupsClaim, "groups")),
	}
}

// asSet returns the same text for lists with the same elements.
func asSet(list []string) string {
	return fmt.Sprintf("%q", slices.Compact(slices.Sorted(slices.Values(list))))
}

// settings describes the certificate to the other members. c may be nil. site is Config.URL.
func (c *certificate) settings(site string) []service.Setting {
	const name = "--tls-cert"
	switch {
	case c == nil:
		return []service.Setting{service.PublicSetting(name, "no TLS")}
	case c.certFile == "":
		return []service.Setting{service.PublicSetting(name, "Belfry's own certificate")}
	}

	leaf := c.get().Leaf
	validity := "a valid one"
	if c.problem() != "" {
		validity = "an expired one"
	}
	shared := []service.Setting{
		{Name: name, Values: c.recentAuthorities(), Shown: fmt.Sprintf("one issued by %q", leaf.Issuer)},
		service.PublicSetting("the expiry of --tls-cert", validity),
	}

	if u, err := url.Parse(site); err == nil && site != "" {
		names := "that name"
		if leaf.VerifyHostname(u.Hostname()) != nil {
			names = "only other names"
		}
		shared = append(shared, service.PublicSetting("whether --tls-cert is for "+strings.ToLower(u.Hostname()), names))
	}
	return shared
}

// recentAuthorities includes those of the former certificate during a renewal.
func (c *certificate) recentAuthorities() []string {
	c.mu.Lock()
	defer c.mu.Unlock()

	if time.Since(c.renewed) < renewalWindow {
		return slices.Concat(c.authorities, c.formerAuthorities)
	}
	return c.authorities
}
