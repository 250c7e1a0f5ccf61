package login

import (
	"cmp"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/command"
)

// OIDCConfig describes a provider of OpenID Connect.
type OIDCConfig struct {
	// Issuer is the provider's URL, and Client the id under which it knows Belfry. Required.
	Issuer, Client string
	// Secret is that of Client. Defaults to none, for a public client.
	Secret string
	// Role is given to people at their first login. Defaults to none.
	Role eventlog.Role
	// TrustEmail accepts an e-mail address that the provider does not mark as verified. Defaults to false.
	TrustEmail bool
	// Allowed restricts who may log in. Defaults to everybody whom the provider lets in.
	Allowed *OIDCAllowed
	// GroupsClaim is the claim that lists a person's groups. It needs Allowed.Groups. Defaults to "groups".
	GroupsClaim string
}

// OIDCAllowed restricts who may log in with OpenID Connect. Each login must fit both lists. An empty list restricts nothing.
type OIDCAllowed struct {
	// Domains has the domain of the person's verified e-mail address. Case does not count, and a subdomain is another domain.
	Domains []string
	// Groups has one of the person's groups, exactly as the provider writes it.
	Groups []string
}

// domainPattern refuses what people may take for a domain: an address, a URL, a wildcard.
var domainPattern = regexp.MustCompile(`^[\pL\pN_-]+(\.[\pL\pN_-]+)*$`)

// Validate returns an error for the first invalid setting.
func (c OIDCConfig) Validate() error {
	issuer, err := url.Parse(c.Issuer)
	switch {
	case c.Issuer == "" || c.Client == "":
		return errors.New("OpenID Connect needs --oidc-issuer and --oidc-client: give both")
	case err != nil || issuer.Host == "" || issuer.Scheme != "https" && (issuer.Scheme != "http" || !credential.IsLoopback(issuer.Hostname())):
		return fmt.Errorf("--oidc-issuer %s: give the provider's https address, such as https://accounts.google.com", c.Issuer)
	case command.CheckRole("", cmp.Or(c.Role, eventlog.RoleNone)) != nil:
		return fmt.Errorf("--oidc-role %s: use none, viewer, sender, auditor, operator, editor or maintainer", c.Role)
	case c.GroupsClaim != "" && len(c.allowed().Groups) == 0:
		return errors.New("--oidc-groups-claim has no effect by itself: add --oidc-group")
	}

	return c.allowed().validate()
}

func (c OIDCConfig) allowed() OIDCAllowed {
	if c.Allowed == nil {
		return OIDCAllowed{}
	}
	return *c.Allowed
}

func (a OIDCAllowed) validate() error {
	for _, domain := range a.Domains {
		if !domainPattern.MatchString(domain) {
			return fmt.Errorf("--oidc-domain %q is not a domain: give the part after the @, such as example.com, and repeat the flag for each subdomain", domain)
		}
	}

	if slices.Contains(a.Groups, "") {
		return errors.New("--oidc-group is empty: give a group as the provider writes it, or leave the flag out")
	}
	return nil
}
