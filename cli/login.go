package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/exec/address"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func loginVerb() verb {
	return verb{
		name: "login", usage: "check a token, and keep it with the address for later commands",
		notes:   "It asks for the token, or reads it from standard input. It replaces the login that was kept before.",
		example: "belfry login --nats tls://belfry.example.com:4222\nbelfry login --data belfry-data",
		flags:   []cli.Flag{textFlag("data", "data `DIR` of a node that runs on this machine: make a token for --user there, and keep it")},
		// The usual error for an argument would show it, and it may be a token.
		severalArguments: true,
		do:               login,
	}
}

func login(ctx context.Context, s *session) error {
	if s.line.flags.NArg() > 0 {
		return usagef("login takes no argument, since others can see arguments: give the address with --nats, and the token at the prompt or on standard input")
	}
	path, err := loginPath()
	if err != nil {
		return err
	}
	cfg, err := s.conn.config()
	if err != nil {
		return err
	}
	if s.conn.ownCredentials() {
		return usagef("a NATS of your own decides who connects, so it needs no login: leave out --nats-creds and the credentials in --nats, or use them without a login")
	}
	if s.line.flags.IsSet("data") {
		err = loginOfLocalNode(ctx, s.line.flags.String("data"), s.line.flags.String("user"), &cfg)
	} else {
		cfg.Token, err = s.term.askSecret(ctx, "token")
	}
	if err != nil {
		return err
	}
	if cfg.Token == "" {
		return usagef(`login got no token: make one with "belfry user token create", and give it at the prompt or on standard input`)
	}
	c, err := connectAndTrust(ctx, s.term, &cfg)
	if err != nil {
		return err
	}
	defer c.Close()
	status, err := c.ClusterStatus(ctx)
	if err != nil && !api.Is(err, api.Forbidden) { // the role none may log in, but not read the status
		return err
	}
	kept := keptLogin{URL: cfg.URL, Prefix: cfg.Prefix, Token: cfg.Token, Fingerprint: cfg.Fingerprint, AllowUnencrypted: cfg.AllowUnencrypted}
	for _, node := range status.Nodes {
		kept.HTTP = append(kept.HTTP, seenFrom(cfg.URL, node.HTTP))
	}
	if err := kept.write(path); err != nil {
		return fmt.Errorf("cannot keep the login: %w: name another file in BELFRY_LOGIN_FILE", err)
	}
	s.term.note("logged in as %s at %s: the token is in %s", api.UserOfToken(cfg.Token), cfg.URL, path)
	if os.Getenv(tokenVariable) != "" {
		s.term.note("%s is set, and commands use it first: unset it to use this login", tokenVariable)
	}
	return nil
}

// loginOfLocalNode gives cfg the address and the fingerprint of the node in a data directory, and a new token of a user.
func loginOfLocalNode(ctx context.Context, dir, user string, cfg *client.Config) error {
	local, err := findLocalNode(dir)
	if err != nil {
		return err
	}
	raw, err := local.status(ctx)
	if err != nil {
		return err
	}
	status, err := decode[api.ClusterStatus](raw)
	if err != nil || status.ExternalNATS {
		return cmp.Or(err, usagef("a NATS of your own decides who connects, so it needs no login: use its credentials with --nats"))
	}
	if raw, err = local.ask(ctx, user, "token_create", api.TokenCreate{Name: "command line"}); err != nil {
		return err
	}
	made, err := decode[api.NewTokenInfo](raw)
	cfg.Token, cfg.Fingerprint = made.Token, ""
	for _, node := range status.Nodes {
		if node.Name == status.Node {
			cfg.URL = node.NATS
		}
	}
	if strings.HasPrefix(cfg.URL, "tls://") {
		cfg.Fingerprint = local.Fingerprint
	}
	return err
}

// seenFrom returns a node's HTTP address for a caller who reaches NATS at natsURL. If a distant node listens on loopback,
// that address would lead the token to another program on the caller's machine.
func seenFrom(natsURL, addr string) string {
	dialed, _ := splitAddress(servers(natsURL)[0])
	host, port := splitAddress(addr)
	if net.ParseIP(host).IsUnspecified() || address.IsLoopback(host) && !address.IsLoopback(dialed) {
		host = dialed
	}
	return net.JoinHostPort(host, strconv.Itoa(port))
}

// connectAndTrust connects. If the certificate is unknown, it asks a person and puts the fingerprint into cfg.
func connectAndTrust(ctx context.Context, t *terminal, cfg *client.Config) (*client.Client, error) {
	c, err := connect(ctx, *cfg)
	unknown, ok := errors.AsType[*client.UnknownCertificateError](err)
	if !ok {
		return c, err
	}
	seen := fmt.Sprintf("the certificate of %s is unknown or expired, and has the fingerprint %s", cfg.URL, unknown.Fingerprint)
	if !t.isTerminal(t.in) {
		return nil, fmt.Errorf("%s: if the node prints the same one at its start, give it with --fingerprint", seen)
	}
	t.note("%s", seen)
	if !t.confirm(ctx, "does the node print the same fingerprint at its start?") {
		return nil, errors.New("the token was not sent: ask the operator of this Belfry for its fingerprint")
	}
	cfg.Fingerprint = unknown.Fingerprint
	return connect(ctx, *cfg)
}

func logoutVerb() verb {
	return verb{
		name: "logout", usage: "forget the address and the token that login has kept", example: "belfry logout",
		do: func(_ context.Context, s *session) error {
			path, err := loginPath()
			if err != nil {
				return err
			}
			switch info, err := os.Stat(path); {
			case errors.Is(err, fs.ErrNotExist), err == nil && !info.Mode().IsRegular():
				s.term.note("no login was kept")
				return nil
			case os.Remove(path) != nil:
				return fmt.Errorf("cannot delete %s: check the permissions of its folder", path)
			}
			s.term.note(`logged out: the token stays valid until "belfry user token delete" revokes it`)
			return nil
		},
	}
}
