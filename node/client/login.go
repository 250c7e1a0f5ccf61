package client

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"syscall"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
)

// login is the way in which a connection proves its user.
type login int

const (
	loginOther login = iota // credentials for a NATS that is not Belfry's own, or a connection of the caller
	loginNone
	loginToken
)

// login tells which credentials go to NATS. Those in URL or Options come before the token.
func (c Config) login() login {
	var o nats.Options
	for _, option := range c.Options {
		if option != nil {
			_ = option(&o) // nats.Connect reports the error
		}
	}
	certificate := o.TLSCertCB != nil || o.TLSConfig != nil && len(o.TLSConfig.Certificates) > 0
	callback := o.UserJWT != nil || o.TokenHandler != nil || o.UserInfo != nil
	switch {
	case strings.Contains(c.URL, "@"), o.User != "", o.Token != "", o.Nkey != "", certificate, callback:
		return loginOther
	case c.Token == "":
		return loginNone
	}
	return loginToken
}

// checkToken rejects a token that is malformed or belongs to another user. NATS would let the requests time out.
func (c Config) checkToken() error {
	if c.Token == "" {
		return nil
	}
	switch user := api.UserOfToken(c.Token); {
	case user == "":
		return api.Errorf(api.Unauthorized, "", "the token does not have the form belfry_USER_SECRET: copy all of it again")
	case user != c.User:
		return api.Errorf(api.Forbidden, "", "the token belongs to %q and cannot act as %q: leave out --user, BELFRY_USER or Config.User", user, c.User)
	}
	return nil
}

// loginOptions send the token and protect it. They come after Options, so they see the final timeout and TLS settings.
func (c Config) loginOptions(how login) ([]nats.Option, error) {
	var options []nats.Option
	if c.Fingerprint != "" {
		pinned, err := credential.Pin(c.Fingerprint)
		if err != nil {
			return nil, api.Errorf(api.Invalid, "fingerprint", "%v", err)
		}
		options = append(options, nats.Secure(pinned))
	}
	if how != loginToken {
		return options, nil
	}
	options = append(options, c.sendToken, nats.CustomInboxPrefix(api.TokenInboxPrefix(c.Token)), nats.CustomReconnectDelay(reconnectDelay))
	switch {
	case c.AllowUnencrypted:
		return options, nil
	case slices.ContainsFunc(strings.Split(c.URL, ","), isRemote):
		return append(options, nats.Secure()), nil
	}
	return append(options, stayOnLoopback), nil
}

// sendToken sends the token as the password, and also as the NATS token. By that, a node knows that the client listens in the
// token's own inbox, which a narrowed token needs.
func (c Config) sendToken(o *nats.Options) error {
	if o.Token == "" && o.TokenHandler == nil {
		o.Token = c.Token
	}
	return nats.UserInfo(c.User, c.Token)(o)
}

// isRemote reports whether an address of NATS may be on another machine.
func isRemote(server string) bool {
	if server = strings.TrimSpace(server); !strings.Contains(server, "://") {
		server = "nats://" + server
	}
	u, err := url.Parse(server)
	return err != nil || u.Host != "" && !credential.IsLoopback(u.Hostname())
}

// stayOnLoopback keeps an unencrypted connection on this machine. A server announces the other servers of its cluster,
// and nats.go would send the token to them when it reconnects.
func stayOnLoopback(o *nats.Options) error {
	if o.Secure {
		return nil
	}
	o.Dialer = &net.Dialer{Timeout: o.Timeout, Control: func(_, addr string, _ syscall.RawConn) error {
		if isRemote(addr) {
			return fmt.Errorf("%s is not a loopback address", addr)
		}
		return nil
	}}
	return nil
}

// refusal returns the error for credentials that NATS has refused, and nil for other errors.
func (how login) refusal(at string, err error) *api.Error {
	switch {
	case !errors.Is(err, nats.ErrAuthorization) && !errors.Is(err, nats.ErrAuthExpired):
		return nil
	case how == loginToken:
		return api.Errorf(api.Unauthorized, "", `the token is wrong, expired or deleted at %s: get a new one with "belfry user token create", and run "belfry login"; an external NATS takes no token`, at)
	case how == loginNone:
		return api.Errorf(api.Unauthorized, "", `%s needs a login: run "belfry login", or give a token in BELFRY_TOKEN or Config.Token; `+
			`a node with authentication off admits other system users if it has --allow-local-users; an external NATS takes --nats-creds`, at)
	}
	return api.Errorf(api.Forbidden, "", "NATS at %s refuses these credentials: check them", at)
}

// UnknownCertificateError is the error of Connect for a certificate that this machine does not trust. It wraps an
// *api.Error. Compare Fingerprint with the one that the node prints before you put it into Config.
type UnknownCertificateError struct {
	Fingerprint string
	err         *api.Error
}

func (e *UnknownCertificateError) Error() string { return e.err.Error() }
func (e *UnknownCertificateError) Unwrap() error { return e.err }

// encryptionError returns the error for a server that cannot be trusted with the token, and nil for other errors.
func encryptionError(cfg Config, err error) error {
	at := credential.ShownAddresses(cfg.URL)
	if unknown, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return &UnknownCertificateError{credential.Fingerprint(unknown.UnverifiedCertificates[0]), api.Errorf(api.Invalid, "fingerprint",
			`the certificate of %s is not trusted (%v): if it is Belfry's own, run "belfry login", or give its fingerprint in BELFRY_FINGERPRINT or Config.Fingerprint`, at, unknown.Err)}
	}
	switch {
	case errors.Is(err, credential.ErrFingerprint):
		return api.Errorf(api.Invalid, "fingerprint",
			`the certificate of %s has another fingerprint than %s: if its operator has changed the cluster key or the certificate, run "belfry logout", and log in again`, at, cfg.Fingerprint)
	case errors.Is(err, nats.ErrSecureConnWanted) && cfg.Fingerprint != "":
		return api.Errorf(api.Invalid, "fingerprint", "%s does not encrypt, so it has no fingerprint: check the address, or leave out the fingerprint", at)
	case errors.Is(err, nats.ErrSecureConnWanted) && cfg.login() == loginToken:
		return api.Errorf(api.Invalid, "", "%s does not encrypt, so the token was not sent: check the address, or accept that with --allow-unencrypted or Config.AllowUnencrypted", at)
	}
	return nil
}
