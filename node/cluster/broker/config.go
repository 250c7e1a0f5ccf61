package broker

import (
	"cmp"
	"crypto/tls"
	"log/slog"
	"net"
	"regexp"
	"time"

	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/node/clock"
)

// Config describes an embedded server. The node that fills it in checks names and addresses.
type Config struct {
	// Name of the server, as clients and other servers see it. Defaults to "belfry".
	Name string
	// Prefix of all subjects and, in capitals, of the streams' names. Defaults to "belfry".
	Prefix string
	// Addr is host:port of the listener for clients. Port 0 takes any free port.
	// Defaults to 127.0.0.1:4222.
	Addr string
	// TLS makes that listener speak TLS only. Defaults to none.
	TLS *tls.Config
	// DontListen allows connections from inside this process only. Defaults to false.
	DontListen bool
	// StoreDir is the folder of JetStream's files. Required.
	StoreDir string
	// Unsynced acknowledges messages before they are on the disk. It is only for a restore, which syncs all files at its end.
	// Defaults to false.
	Unsynced bool
	// PingEvery is the interval at which both sides of an idle connection check each other, and at
	// which the stores check themselves. Defaults to 2 minutes.
	PingEvery time.Duration
	// Executors are the names with which ExecutorConn can be called. Defaults to none.
	Executors []string
	// Cluster makes the server one of several. Defaults to a single server.
	Cluster *Cluster
	// ServiceDeny lists subjects that ServiceConn does not receive, even if a subscription matches
	// them. An entry is a NATS permission: a subject, or a subject, a space and a queue group.
	// Defaults to none.
	ServiceDeny []string
	// Reserved tells whether a name belongs to another node. No executor outside this process may
	// have such a name. Defaults to none.
	Reserved func(name string) bool
	// ExecutorSecret admits executors in other processes, with any name that is not in Executors.
	// Defaults to admitting none.
	ExecutorSecret credential.Secret
	// Logins admits callers with a token, and says whether they need one. Defaults to an open Belfry that knows no tokens.
	Logins Logins
	// AdmitPeer checks a connection without credentials, while authentication is off. Addr must then be no wildcard.
	// Only the error unauthorized is a refusal. Defaults to admitting all.
	AdmitPeer func(local, remote net.Addr) error
	// Logger receives the server's log. Defaults to discarding it.
	Logger *slog.Logger
}

const defaultPrefix = "belfry"

// WithDefaults returns c with its empty fields set.
func (c Config) WithDefaults() Config {
	c.Name, c.Prefix = cmp.Or(c.Name, "belfry"), cmp.Or(c.Prefix, defaultPrefix)
	c.Addr = cmp.Or(c.Addr, "127.0.0.1:4222")
	c.PingEvery = cmp.Or(c.PingEvery, clock.ClientPing)
	c.Logger = cmp.Or(c.Logger, slog.New(slog.DiscardHandler))
	if c.Logins == nil {
		c.Logins = noLogins{}
	}
	return c
}

// joining tells whether the server stores no streams until Streams.Keep is called.
func (c Config) joining() bool { return c.Cluster != nil && c.Cluster.Joining }

var namePattern = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,31}$`)

// validName accepts names that are a single subject token without wildcards. So a name in a permission
// can never match other subjects.
func validName(name string) bool { return namePattern.MatchString(name) }
