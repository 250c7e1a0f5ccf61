package broker

import (
	"encoding/base64"
	"fmt"
	"net"
	"slices"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/node/api"
)

// clientNameMax is how many characters of a client's name the log shows.
const clientNameMax = 60

// gate admits or refuses connections, in place of the server's own check. That one must know all names at
// its start, but executors with any name may connect later.
type gate struct {
	cfg    Config
	local  map[string]identity
	tokens *tokens
	server *server.Server // set before it accepts connections
}

// install adds the accounts and the gate to the server's options.
func (g *gate) install(opts *server.Options) error {
	if err := opts.ProcessConfigString(accountsOf(g.cfg.Prefix)); err != nil {
		return fmt.Errorf("nats accounts: %w", err)
	}
	opts.CustomClientAuthentication = g
	opts.AlwaysEnableNonce = true // an executor signs the nonce with its key
	// The server tells clients that they need no credentials. The gate decides.
	if !g.cfg.Logins.Closed() {
		opts.Users, opts.NoAuthUser = []*server.User{{Username: userCaller}}, userCaller
	}
	return nil
}

// Check implements server.Authentication. It tells whether a connection is admitted, and sets its account
// and permissions.
func (g *gate) Check(c server.ClientAuthentication) bool {
	if c.Kind() != server.CLIENT {
		return false
	}
	id, ok := g.identify(c)
	if !ok {
		return false
	}
	account, err := g.server.LookupAccount(id.account)
	if err != nil {
		g.cfg.Logger.Error("an account of the nats server is missing", "account", id.account, "error", err)
		return false
	}
	c.RegisterUser(&server.User{Account: account, Permissions: id.permissions})
	return true
}

func (g *gate) identify(c server.ClientAuthentication) (identity, bool) {
	client := c.GetOpts()
	addr := c.RemoteAddress()
	if addr == nil {
		return identity{}, false // it is closed already
	}
	if addr.Network() == "pipe" { // only connections from this process are pipes
		id, ok := g.local[client.Username]
		return id, ok
	}
	from, logins := addr.String(), g.cfg.Logins
	switch {
	case client.Nkey != "" || client.Sig != "" || client.JWT != "":
		admitted := g.isExecutor(client.Name, c.GetNonce(), client.Sig)
		if !admitted {
			logins.Refused(api.Errorf(api.Unauthorized, "", "the key is not that of an executor with this name: copy executors.key from a node, and choose a name that no node has"), "from", from)
		}
		return executorIdentity(g.cfg.Prefix, client.Name), admitted
	case client.Username != "" || client.Password != "" || client.Token != "" || logins.Closed():
		return g.tokens.admit(g.server, c, from)
	}

	id := c.GetID()
	if !g.admitsPeer(id, addr, client.Name) {
		return identity{}, false
	}

	logins.NoteTokenless(api.DoorNATS, from, client.Name, func() bool { return g.server.GetClient(id) != nil })
	return g.local[userCaller], true
}

// admitsPeer applies Config.AdmitPeer. NATS sends a client no reason for a refusal, so only the log has it.
func (g *gate) admitsPeer(id uint64, remote net.Addr, name string) bool {
	if g.cfg.AdmitPeer == nil {
		return true
	}

	err := g.cfg.AdmitPeer(g.server.Addr(), remote)
	switch {
	case api.Is(err, api.Unauthorized):
		g.cfg.Logins.Refused(err, "from", remote.String(), "client", api.Cut(name, clientNameMax))
	case err != nil:
		_ = g.server.DisconnectClientByID(id) // before the server refuses it: a client gives up for good after two refusals
	}
	return err == nil
}

// isExecutor tells whether a client is an executor in another process. The client must have signed the nonce
// with the key that is made from ExecutorSecret and its name.
func (g *gate) isExecutor(name string, nonce []byte, signature string) bool {
	if g.cfg.ExecutorSecret.IsZero() || !validName(name) || slices.Contains(g.cfg.Executors, name) || g.cfg.Reserved != nil && g.cfg.Reserved(name) {
		return false
	}
	key, err := g.cfg.ExecutorSecret.Key(name)
	if err != nil || len(nonce) == 0 {
		return false
	}
	raw, err := base64.RawURLEncoding.DecodeString(signature)
	return err == nil && key.Verify(nonce, raw) == nil
}
