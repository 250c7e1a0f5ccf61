package login

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// discoveryPath follows the issuer in the address that providers show most prominently.
const discoveryPath = "/.well-known/openid-configuration"

// discovery is what a provider publishes about itself.
type discovery struct {
	provider   *oidc.Provider
	Scopes     []string `json:"scopes_supported"`
	Algorithms []string `json:"id_token_signing_alg_values_supported"`
}

// publicKeyAlgorithms may all sign an ID token, so that a provider can change its type of key while a node runs.
func publicKeyAlgorithms() []string {
	return []string{oidc.RS256, oidc.RS384, oidc.RS512, oidc.ES256, oidc.ES384, oidc.ES512, oidc.PS256, oidc.PS384, oidc.PS512, oidc.EdDSA}
}

// Check asks the provider for its settings. Only ErrIssuer proves that OIDCConfig is wrong: a proxy in front of a provider
// that is down may answer anything, even 404.
func (p *Provider) Check(ctx context.Context) error {
	_, err := p.discover(ctx)
	return err
}

// discover keeps the first usable answer of the provider.
func (p *Provider) discover(ctx context.Context) (*discovery, error) {
	if found := p.found.Load(); found != nil {
		return found, nil
	}

	if issuer, isSettings := strings.CutSuffix(p.cfg.Issuer, discoveryPath); isSettings {
		return nil, fmt.Errorf("%w: it is the address of the provider's settings: use --oidc-issuer %s", ErrIssuer, issuer)
	}

	provider, err := oidc.NewProvider(withTimeout(ctx), p.cfg.Issuer)
	var mismatch *oidc.IssuerMismatchError
	if errors.As(err, &mismatch) && mismatch.Discovered != "" {
		return nil, wrongIssuer(p.cfg.Issuer, mismatch.Discovered)
	}

	found := &discovery{provider: provider}
	if err == nil {
		err = provider.Claims(found)
	}
	if err != nil {
		return nil, fmt.Errorf("ask %s for its settings: %w", p.cfg.Issuer, err)
	}

	usable := func(algorithm string) bool { return slices.Contains(publicKeyAlgorithms(), algorithm) }
	if len(found.Algorithms) > 0 && !slices.ContainsFunc(found.Algorithms, usable) {
		return nil, fmt.Errorf("%w: it signs only with %q: give it an RSA or EC signing key", ErrSetup, found.Algorithms)
	}

	p.found.Store(found)
	return found, nil
}

func wrongIssuer(given, discovered string) error {
	const anyTenant = "{tenantid}" // in the issuer of Entra's "common" and "organizations"
	if strings.Contains(discovered, anyTenant) {
		return fmt.Errorf("%w: %s stands for all tenants of Entra: use --oidc-issuer %s, with your directory's ID as TENANT_ID",
			ErrIssuer, given, strings.ReplaceAll(discovered, anyTenant, "TENANT_ID"))
	}

	// Authentik can use its root as the issuer of all applications, and publishes no settings there.
	if strings.HasPrefix(given, discovered) && strings.Contains(given[len(discovered):], "application/o/") {
		return fmt.Errorf("%w: the provider at %s calls itself %s: in Authentik, set the provider's issuer mode to a different issuer for each provider",
			ErrIssuer, given, discovered)
	}
	return fmt.Errorf("%w: the provider at %s calls itself differently: use --oidc-issuer %s", ErrIssuer, given, discovered)
}

// client asks for the scope "groups" only if the provider lists it. Okta's org server and Dex send no groups without it, and
// Entra and Okta's custom servers refuse a scope that they do not know.
func (p *Provider) client(found *discovery) *oauth2.Config {
	scopes := []string{oidc.ScopeOpenID, "profile", "email"}
	if claim := p.cfg.groupsClaim(); len(p.cfg.allowed().Groups) > 0 && slices.Contains(found.Scopes, claim) {
		scopes = append(scopes, claim)
	}

	return &oauth2.Config{ClientID: p.cfg.Client, ClientSecret: p.cfg.Secret, Endpoint: found.provider.Endpoint(), RedirectURL: p.callback, Scopes: scopes}
}
