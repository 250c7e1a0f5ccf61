package login

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/command"
)

const (
	// groupsLoggedMax is how many of a refused person's groups an error names. They show how the provider writes groups.
	groupsLoggedMax = 5
	googleIssuer    = "https://accounts.google.com"
)

func (c OIDCConfig) groupsClaim() string { return cmp.Or(c.GroupsClaim, "groups") }

// admit returns an error unless a person fits Allowed. The error goes to the log, so it names no e-mail address.
func (c OIDCConfig) admit(person command.Person, described profile) error {
	if err := c.checkDomain(person, described); err != nil {
		return err
	}
	return c.checkGroups(described)
}

func (c OIDCConfig) checkDomain(person command.Person, described profile) error {
	domains := c.allowed().Domains
	if len(domains) == 0 {
		return nil
	}

	at := strings.LastIndex(person.Email, "@")
	domain := person.Email[at+1:]
	same := func(allowed string) bool { // EqualFold alone takes the Kelvin sign for a k
		return len(allowed) == len(domain) && strings.EqualFold(allowed, domain)
	}

	switch {
	case at < 1:
		return fmt.Errorf("%w: --oidc-domain needs an e-mail address, and the provider has sent none: give the person one there", ErrNotAllowed)
	case !slices.ContainsFunc(domains, same):
		return fmt.Errorf("%w: their address is at %q: to let them in, add that as --oidc-domain", ErrNotAllowed, domain)
	case !person.Verified:
		return fmt.Errorf("%w: the provider has not verified their address: if people cannot choose their address there, add --oidc-trust-email", ErrNotAllowed)
	case c.Issuer == googleIssuer && described.text("hd") == "" && !same("gmail.com"):
		// Such an account keeps its verified address after its owner has left the company.
		return fmt.Errorf("%w: they use a private Google account: they must use their account of Google Workspace", ErrNotAllowed)
	}
	return nil
}

func (c OIDCConfig) checkGroups(described profile) error {
	allowed := c.allowed().Groups
	claim := c.groupsClaim()
	groups := described.list(claim)
	isAllowed := func(group string) bool { return slices.Contains(allowed, group) }

	switch {
	case len(allowed) == 0 || slices.ContainsFunc(groups, isAllowed):
		return nil
	case described.omits(claim):
		return fmt.Errorf("%w: the person has too many groups for a token: let the provider send only the groups that are assigned to the application, or use app roles with --oidc-groups-claim roles", ErrSetup)
	case len(groups) == 0:
		return fmt.Errorf("%w: the provider has sent nothing in the claim %q: add the person to a group of --oidc-group, and let the provider send that claim", ErrNotAllowed, claim)
	}
	return fmt.Errorf("%w: their groups, such as %q, include no --oidc-group: add the person to one at the provider", ErrNotAllowed, groups[:min(len(groups), groupsLoggedMax)])
}
