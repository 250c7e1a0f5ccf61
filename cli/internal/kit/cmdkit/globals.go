package cmdkit

import (
	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

// Formats of responses.
const (
	outputTable = "table"
	outputJSON  = "json"
)

// globalOptions are the flags that may stand anywhere on a command line: Arrange moves them.
type globalOptions struct {
	conn   connection.Options
	output string
}

func (o *globalOptions) flags() bind.Flags {
	return bind.Flags{
		bind.String(&o.conn.URL, "nats", "the node to connect to: the `URL` of its NATS, or an https:// URL").
			Env("BELFRY_NATS").Given(&o.conn.URLGiven).Default(client.DefaultURL).DefaultText("BELFRY_SERVER, else that of belfry login, else " + client.DefaultURL),
		bind.String(&o.conn.Creds, "nats-creds", "`FILE` with credentials, if that NATS needs them").Env("BELFRY_NATS_CREDS"),
		bind.String(&o.conn.Prefix, "prefix", "first word of all subjects: the `NAME` of one Belfry, if several share a NATS").
			Env("BELFRY_PREFIX").Given(&o.conn.PrefixGiven).Default(string(api.DefaultPrefix)),
		bind.String(&o.conn.User, "user", "the `ID` of the user who sends the request").
			Env("BELFRY_USER").Given(&o.conn.UserGiven).Default(api.Admin).DefaultText("the user of the token, else admin"),
		bind.String(&o.conn.Fingerprint, "fingerprint", "accept only Belfry's own certificate with this `FINGERPRINT`").Env("BELFRY_FINGERPRINT"),
		bind.OptionalBool(&o.conn.AllowUnencrypted, "allow-unencrypted", "send the token of belfry login or BELFRY_TOKEN to another machine without TLS").
			Env("BELFRY_ALLOW_UNENCRYPTED"),
		bind.String(&o.conn.Project, "project", "see and change only the records of the project with this `NAME`").
			NotEmpty().DefaultText(projectVariable + ", else all records"),
		bind.String(&o.output, "output", "`FORMAT` of the output: table, or json for programs").Alias("o").Default(outputTable),
		bind.String(&o.conn.RequestID, "request-id", "an `ID` that makes a change idempotent: Belfry applies requests with the same id only once within ten minutes"),
	}
}

func (o *globalOptions) validate() error {
	switch conn := o.conn; {
	case o.output != outputTable && o.output != outputJSON:
		return input.Usagef("there is no format %q: use -o table or -o json", o.output)
	case !api.ValidUserID(conn.User):
		return input.Usagef("%q is not a user id: correct --user or BELFRY_USER", conn.User)
	case conn.Prefix == "" || !api.SubjectPrefix(conn.Prefix).Valid():
		return input.Usagef("--prefix %q cannot be used: give 1 to 32 of a-z, 0-9 and -, beginning with a letter or digit", conn.Prefix)
	case len(conn.RequestID) > api.RequestIDLengthMax:
		return input.Usagef("--request-id has %d characters: use at most %d", len(conn.RequestID), api.RequestIDLengthMax)
	}
	return nil
}

// PrefixFlag returns what a command needs for a prefix, with a space before it.
func PrefixFlag(prefix string) string {
	if prefix == string(api.DefaultPrefix) {
		return ""
	}
	return " --prefix " + prefix
}
