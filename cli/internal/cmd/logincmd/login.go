package logincmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

type loginOptions struct {
	dataDir *string
}

// Login is belfry login.
func Login() cmdkit.Command {
	var opts loginOptions
	return cmdkit.Command{
		Name: "login", Argument: "[URL]", Usage: "check a token, and save it with the address for later commands",
		Notes:   "The command asks for the token, or reads it from standard input. It replaces the saved login.",
		Example: "belfry login https://belfry.example.com\nbelfry login --nats tls://belfry.example.com:4222\nbelfry login --data belfry-data",
		Flags:   bind.Flags{bind.OptionalString(&opts.dataDir, "data", "data `DIR` of a node that runs on this machine: create a token for --user there, and save it")},
		// The usual error for an argument would show it, and it may be a token.
		SeveralArguments: true,
		Run:              opts.run,
	}
}

func (o *loginOptions) run(ctx context.Context, s *cmdkit.Session) error {
	if err := o.takeAddress(s); err != nil {
		return err
	}
	path, err := connection.LoginPath()
	if err != nil {
		return err
	}
	cfg, err := s.Conn.Config()
	if err != nil {
		return err
	}
	if s.Conn.OwnCredentials() {
		return input.Usagef("an external NATS does its own authentication, so it needs no login: leave out --nats-creds and the credentials in --nats, or use them without a login")
	}
	if o.dataDir != nil {
		err = loginOfLocalNode(ctx, *o.dataDir, s.Conn.Options.User, &cfg)
	} else {
		cfg.Token, err = s.Term.AskSecret(ctx, "token")
	}
	if err != nil {
		return err
	}
	if cfg.Token == "" {
		return input.Usagef(`login got no token: make one with "belfry user token create", and give it at the prompt or on standard input`)
	}
	c, err := connectAndTrust(ctx, s.Term, &cfg)
	if err != nil {
		return err
	}
	defer c.Close()
	status, err := c.ClusterStatus(ctx)
	if err != nil && !api.Is(err, api.Forbidden) { // the role none may log in, but not read the status
		return err
	}
	kept := connection.KeptLogin{URL: cfg.URL, Prefix: cfg.Prefix, Token: cfg.Token, Fingerprint: cfg.Fingerprint, AllowUnencrypted: cfg.AllowUnencrypted}
	kept.HTTP = httpAddresses(cfg, status)
	if err := kept.Write(path); err != nil {
		return fmt.Errorf("cannot save the login: %w: name another file in BELFRY_LOGIN_FILE", err)
	}
	s.Term.Note("logged in as %s at %s: the token is in %s", api.UserOfToken(cfg.Token), cfg.URL, path)
	for _, variable := range overridingVariables(cfg.URL) {
		s.Term.Note("%s is set, and commands use it first: unset it to use this login", variable)
	}
	return nil
}

// takeAddress lets the argument stand for --nats. Its errors do not show the argument, which may be a token.
func (o *loginOptions) takeAddress(s *cmdkit.Session) error {
	switch {
	case len(s.Args) == 0:
		return nil
	case len(s.Args) > 1 || !strings.Contains(s.Arg(), "://"):
		return input.Usagef("login takes no argument except a URL such as https://belfry.example.com: give the token at the prompt or on standard input, since others can see arguments")
	case o.dataDir != nil:
		return input.Usagef("a URL and --data are both given: keep one")
	}

	s.Conn.Options.URL = s.Arg()
	s.Conn.Options.URLGiven = true
	return nil
}

// httpAddresses returns the addresses to which "cluster status --http" may send the token.
func httpAddresses(cfg client.Config, status api.ClusterStatus) (list []string) {
	if cfg.UsesHTTP() { // the nodes' own addresses are those of a network behind the proxy
		return connection.HTTPServers(cfg.URL)
	}

	for _, node := range status.Nodes {
		list = append(list, seenFrom(cfg.URL, node.HTTP))
	}
	return list
}

// overridingVariables returns the variables that keep later commands from using a login at url.
func overridingVariables(url string) (names []string) {
	if os.Getenv(connection.TokenVariable) != "" {
		names = append(names, connection.TokenVariable)
	}

	for _, name := range []string{"BELFRY_NATS", connection.HTTPVariable} {
		other := os.Getenv(name)
		if other != "" && !slices.Equal(connection.Servers(other), connection.Servers(url)) {
			names = append(names, name)
		}
	}
	return names
}

// loginOfLocalNode gives cfg the address and the fingerprint of the node in a data directory, and a new token of a user.
func loginOfLocalNode(ctx context.Context, dir, user string, cfg *client.Config) error {
	local, err := connection.FindLocalNode(dir)
	if err != nil {
		return err
	}
	raw, err := local.Status(ctx)
	if err != nil {
		return err
	}
	status, err := render.Decode[api.ClusterStatus](raw)
	if err != nil || status.ExternalNATS {
		return cmp.Or(err, input.Usagef("an external NATS does its own authentication, so it needs no login: use its credentials with --nats"))
	}
	if raw, err = local.Ask(ctx, user, "token_create", api.TokenCreate{Name: "command line"}); err != nil {
		return err
	}
	made, err := render.Decode[api.NewTokenInfo](raw)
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
	dialed, _ := connection.SplitAddress(connection.Servers(natsURL)[0])
	host, port := connection.SplitAddress(addr)
	if net.ParseIP(host).IsUnspecified() || credential.IsLoopback(host) && !credential.IsLoopback(dialed) {
		host = dialed
	}
	return net.JoinHostPort(host, strconv.Itoa(port))
}

// connectAndTrust connects. If the certificate is unknown, it asks a person and puts the fingerprint into cfg.
func connectAndTrust(ctx context.Context, t *terminal.Terminal, cfg *client.Config) (*client.Client, error) {
	c, err := connection.Connect(ctx, *cfg)
	unknown, ok := errors.AsType[*client.UnknownCertificateError](err)
	if !ok {
		return c, err
	}
	seen := fmt.Sprintf("the certificate of %s is unknown or expired, and has the fingerprint %s", cfg.URL, unknown.Fingerprint)
	advice := "if the node prints the same one at its start, give it with --fingerprint"
	question := "does the node print the same fingerprint at its start?"
	if cfg.UsesHTTP() { // it may be the certificate of a proxy, which no node prints
		advice = "name its CA in SSL_CERT_FILE or, if its operator confirms the fingerprint, give it with --fingerprint"
		question = "does the operator of this address confirm the fingerprint?"
	}

	if !t.IsTerminal(t.In) {
		return nil, fmt.Errorf("%s: %s", seen, advice)
	}
	t.Note("%s", seen)
	if !t.Confirm(ctx, question) {
		return nil, errors.New("the token was not sent: ask the operator of this Belfry for its fingerprint")
	}
	cfg.Fingerprint = unknown.Fingerprint
	return connection.Connect(ctx, *cfg)
}
