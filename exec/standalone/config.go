package standalone

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"regexp"
	"strings"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/credential"
	"github.com/belfryhq/belfry/exec/python"
	"github.com/belfryhq/belfry/exec/wire"
)

// Config configures the executor of a process, and its connection to a node.
type Config struct {
	// URL of the node's NATS. Required.
	URL string
	// Credentials is the file with the secret of the node's executors. Required, unless External
	// is set.
	Credentials string
	// Fingerprint is that of the node's certificate. Defaults to that of certificate.pem beside Credentials, if that exists.
	Fingerprint string
	// External says that URL is an external NATS, not a node's. The executor logs in there with
	// Creds, with the user in URL, or without a login. Defaults to true if Creds or a user in URL
	// is given.
	External bool
	// Creds is a file with credentials for an external NATS, as the tool nsc writes it.
	Creds string
	// Executor configures the executor. Its name defaults to that of the host, without characters
	// that are not allowed.
	Executor exec.Config
	// Python configures the runtime.
	Python python.Config
	// App makes the executor run the tasks of an application, and no stored code. Executor.Pool is then ignored.
	App python.AppConfig
	// ReadVariables gives a reload new values for Python.Env and Python.Secrets. Defaults to keeping them.
	ReadVariables exec.ReadVariables
	// HealthAddr is where the process answers /healthz and /readyz over HTTP, as HOST:PORT. Defaults to no listener.
	HealthAddr string
	// Logger is used by the process, the executor and the runtime. Defaults to slog.Default().
	Logger *slog.Logger
}

// CredentialsFile is the name of the file with the secret in a node's data directory.
const CredentialsFile = credential.File

// WithDefaults returns c with its empty fields set.
func (c Config) WithDefaults() Config {
	if c.Executor.Name == "" {
		host, _ := os.Hostname() // if it fails, Validate asks for a name
		c.Executor.Name = nameOf(host)
	}
	c.External = c.External || c.Creds != "" || strings.Contains(c.URL, "@")
	if c.Logger == nil {
		c.Logger = slog.Default()
	}
	if c.Executor.FlushMax == 0 {
		c.Executor.FlushMax = wire.LastReportsWait
	}
	c.Executor.Logger, c.Python.Logger = c.Logger, c.Logger
	c.Executor, c.Python = c.Executor.WithDefaults(), c.Python.WithDefaults()
	return c
}

// Validate returns the first mistake in c. Call it after WithDefaults.
func (c Config) Validate() error {
	switch {
	case c.Executor.Name == "":
		return errors.New("the name of this host cannot be used for an executor: give one with --name")
	case c.URL == "":
		return errors.New("the address of a node is missing: give it with --nats")
	case c.Credentials == "" && !c.External:
		return errors.New("the file with the node's secret is missing: name it with --credentials")
	}
	if _, err := credential.Pin(c.Fingerprint); err != nil && c.Fingerprint != "" {
		return fmt.Errorf("--fingerprint: %w", err)
	}
	if err := checkHealthAddr(c.HealthAddr); err != nil {
		return err
	}
	if err := c.App.Validate(); err != nil {
		return err
	}
	return c.Executor.Validate()
}

// podName matches the host of a Deployment's pod, and captures its random ending. Kubernetes cuts the rest to 58 characters.
var podName = regexp.MustCompile(`(?:-|^.{58})([bcdfghjklmnpqrstvwxz24-9]{5})$`)

// nameOf makes an executor's name from a host's. It takes the first label in lower case, and replaces
// characters that are not allowed by "-". It returns "" if no other characters remain.
func nameOf(host string) string {
	label, _, _ := strings.Cut(strings.ToLower(host), ".")
	name := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, label)
	name = strings.TrimLeft(name, "-")

	pod := podName.FindStringSubmatch(name)
	if pod != nil && len(name) > wire.NameMax { // without their endings, all replicas would have one name
		ending := "-" + pod[1]
		return name[:wire.NameMax-len(ending)] + ending
	}
	return strings.TrimRight(name[:min(len(name), wire.NameMax)], "-")
}
