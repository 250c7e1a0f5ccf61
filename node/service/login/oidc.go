package login

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/node/command"
)

// providerTimeout bounds each request to the provider.
const providerTimeout = 10 * time.Second

// Provider lets people log in with OpenID Connect. It keeps nothing of a login, so any node can finish one.
type Provider struct {
	cfg      OIDCConfig
	callback string
	found    atomic.Pointer[discovery] // nil until the provider has answered, so that a node starts while the provider is down
}

// NewProvider returns a Provider that sends people back to the URL callback.
func NewProvider(cfg OIDCConfig, callback string) *Provider {
	return &Provider{cfg: cfg, callback: callback}
}

// Attempt has the random values of one login. The browser keeps them.
type Attempt struct{ State, Nonce, Verifier string }

var (
	// ErrAnswer says that the provider's answer does not prove who has logged in.
	ErrAnswer = errors.New("the provider's response is not valid")
	// ErrIssuer says that the provider names another issuer than OIDCConfig.
	ErrIssuer = errors.New("the issuer is wrong")
	// ErrSetup says that a setting at the provider keeps the login from working.
	ErrSetup = errors.New("the provider is not set up for Belfry")
	// ErrNotAllowed says that the person is outside of OIDCConfig.Allowed.
	ErrNotAllowed = errors.New("the person may not log in")
)

func withTimeout(ctx context.Context) context.Context {
	return oidc.ClientContext(ctx, &http.Client{Timeout: providerTimeout})
}

// Begin returns the provider's page at which a person logs in.
func (p *Provider) Begin(ctx context.Context, a Attempt) (string, error) {
	return p.begin(ctx, a)
}

// BeginWithPrompt is Begin for a person who wants another account. The provider asks for one although it has a session.
func (p *Provider) BeginWithPrompt(ctx context.Context, a Attempt) (string, error) {
	prompt := "login" // many providers refuse select_account
	if p.cfg.Issuer == googleIssuer {
		prompt = "select_account"
	}
	return p.begin(ctx, a, oauth2.SetAuthURLParam("prompt", prompt))
}

func (p *Provider) begin(ctx context.Context, a Attempt, options ...oauth2.AuthCodeOption) (string, error) {
	found, err := p.discover(ctx)
	if err != nil {
		return "", err
	}

	options = append(options, oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier))
	return p.client(found).AuthCodeURL(a.State, options...), nil
}

// Identity is a person as the provider knows them.
type Identity struct {
	command.Person
	// Suffix ends the id of their user. It follows from issuer and subject alone.
	Suffix string
	// Slug begins the id of a new user, so that people can read it.
	Slug string
	// UserinfoErr says why only the ID token describes the person. It is usually nil.
	UserinfoErr error
}

// Finish exchanges the provider's code, and checks key, issuer, audience, expiry and nonce of the answer. It adds the
// claims of userinfo, and checks that the person is allowed.
func (p *Provider) Finish(ctx context.Context, a Attempt, code string) (Identity, error) {
	found, err := p.discover(ctx)
	if err != nil {
		return Identity{}, err
	}
	ctx = withTimeout(ctx)

	tokens, err := p.client(found).Exchange(ctx, code, oauth2.VerifierOption(a.Verifier))
	if err != nil {
		return Identity{}, exchangeError(err)
	}

	subject, ofToken, err := p.verify(ctx, found, tokens, a.Nonce)
	if err != nil {
		return Identity{}, fmt.Errorf("%w: %w", ErrAnswer, err)
	}

	// Some providers refuse userinfo to all clients. Their ID token is enough unless a restriction needs more.
	ofUserinfo, userinfoErr := readUserinfo(ctx, found, tokens, subject)
	if errors.Is(userinfoErr, ErrAnswer) {
		return Identity{}, userinfoErr
	}

	described := profile{ofUserinfo, ofToken}
	id := access.IdentityOf(p.cfg.Issuer, subject)
	person := described.person(p.cfg.TrustEmail)
	person.Role = cmp.Or(p.cfg.Role, eventlog.RoleNone)

	err = p.cfg.admit(person, described)
	switch {
	case err != nil && userinfoErr != nil:
		return Identity{}, fmt.Errorf("the ID token alone does not admit the identity %s: %w", id, userinfoErr)
	case err != nil:
		return Identity{}, fmt.Errorf("identity %s: %w", id, err)
	}
	return Identity{Person: person, Suffix: "-" + id, Slug: described.slug(), UserinfoErr: userinfoErr}, nil
}

// exchangeError tells a provider that refuses the client or the code from one that is down.
func exchangeError(err error) error {
	var refusal *oauth2.RetrieveError
	errors.As(err, &refusal)

	switch {
	case refusal == nil:
	case refusal.ErrorCode == "invalid_grant":
		return fmt.Errorf("%w: it refuses its code: %w", ErrAnswer, err)
	case refusal.ErrorCode == "invalid_client", refusal.ErrorCode == "unauthorized_client":
		return fmt.Errorf("%w: it refuses the client: check --oidc-client and --oidc-secret-file: %w", ErrSetup, err)
	}
	return fmt.Errorf("exchange the code: %w", err)
}

// verify returns the subject and the claims of a valid ID token.
func (p *Provider) verify(ctx context.Context, found *discovery, tokens *oauth2.Token, nonce string) (subject string, c claims, _ error) {
	raw, _ := tokens.Extra("id_token").(string)
	verifier := found.provider.Verifier(&oidc.Config{ClientID: p.cfg.Client, SupportedSigningAlgs: publicKeyAlgorithms()})

	token, err := verifier.Verify(ctx, raw)
	switch {
	case err != nil:
		return "", nil, err
	case token.Nonce != nonce:
		return "", nil, errors.New("it is that of another login")
	case token.Subject == "":
		return "", nil, errors.New("it names no subject")
	}

	err = token.Claims(&c)
	return token.Subject, c, err
}

// readUserinfo returns the claims of the provider's userinfo endpoint, or none if it has no such endpoint.
func readUserinfo(ctx context.Context, found *discovery, tokens *oauth2.Token, subject string) (c claims, _ error) {
	if found.provider.UserInfoEndpoint() == "" {
		return claims{}, nil
	}

	info, err := found.provider.UserInfo(ctx, oauth2.StaticTokenSource(tokens))
	if err != nil {
		return nil, fmt.Errorf("read userinfo: %w", err)
	}
	if info.Subject != subject {
		return nil, fmt.Errorf("%w: userinfo names another subject than the ID token", ErrAnswer)
	}

	err = info.Claims(&c)
	return c, err
}
