package connection

import (
	"cmp"
	"errors"
	"os"
	"strings"

	"github.com/belfryhq/belfry/node/client"
)

// HTTPVariable gives Belfry's HTTP addresses. It is not BELFRY_HTTP: users of earlier releases have set that for Python,
// perhaps to another Belfry than their commands use.
const HTTPVariable = "BELFRY_SERVER"

// IsHTTP reports whether addresses are http:// or https:// URLs.
func IsHTTP(addresses string) bool { return client.Config{URL: addresses}.UsesHTTP() }

// address returns the first that is set of --nats, HTTPVariable, the kept login and the default.
func (c *Connection) address(kept KeptLogin) (string, error) {
	variable := strings.TrimSpace(os.Getenv(HTTPVariable))

	switch {
	case c.Options.URLGiven && (c.Options.URL != "" || variable == ""): // CI systems pass a missing value as ""
		return c.Options.URL, nil
	case variable == "":
		return cmp.Or(kept.URL, c.Options.URL), nil
	case !IsHTTP(variable):
		return "", errors.New(HTTPVariable + " is not an HTTP URL: write it like https://belfry.example.com")
	}
	return variable, nil
}

// HTTPServers splits a list of HTTP addresses, and gives each the form that KeptLogin.HTTP has.
func HTTPServers(addresses string) (list []string) {
	for _, server := range Servers(addresses) {
		list = append(list, strings.TrimPrefix(strings.TrimPrefix(server, "https://"), "http://"))
	}
	return list
}
