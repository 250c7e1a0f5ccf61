package connection

import (
	"cmp"
	"errors"
	"os"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/client"
)

// HTTPVariable gives Belfry's HTTP addresses. The Python client reads it, too.
const HTTPVariable = "BELFRY_HTTP"

// IsHTTP reports whether addresses are http:// or https:// URLs.
func IsHTTP(addresses string) bool { return client.Config{URL: addresses}.UsesHTTP() }

// address chooses between --nats, the kept login and HTTPVariable. A login over NATS comes before the variable: users of
// earlier releases have set it for Python, and their commands must still go to the same Belfry.
func (c *Connection) address(kept KeptLogin) (string, error) {
	variable := strings.TrimSpace(os.Getenv(HTTPVariable))
	isNATSLogin := kept.URL != "" && !IsHTTP(kept.URL)

	switch {
	case c.Options.URLGiven && (c.Options.URL != "" || variable == ""): // CI systems pass a missing value as ""
		return c.Options.URL, nil
	case variable == "" || isNATSLogin && !c.Options.URLGiven:
		return cmp.Or(kept.URL, c.Options.URL), nil
	case !IsHTTP(variable):
		return "", errors.New(HTTPVariable + " is not an HTTP URL: write it like https://belfry.example.com")
	}
	return variable, nil
}

// noteUnusedVariable warns if the kept login overrides an HTTPVariable that may name another Belfry.
func (c *Connection) noteUnusedVariable(cfg client.Config) {
	variable := os.Getenv(HTTPVariable)
	if variable == "" || cfg.UsesHTTP() || c.Options.URLGiven || c.OwnCredentials() {
		return
	}

	kept, _ := ReadLogin() // Config has reported the error
	if !slices.Contains(kept.HTTP, HTTPServers(variable)[0]) {
		c.note(`this command uses the login at %s: to use %s, run "belfry logout"`, cfg.URL, HTTPVariable)
	}
}

// HTTPServers splits a list of HTTP addresses, and gives each the form that KeptLogin.HTTP has.
func HTTPServers(addresses string) (list []string) {
	for _, server := range Servers(addresses) {
		list = append(list, strings.TrimPrefix(strings.TrimPrefix(server, "https://"), "http://"))
	}
	return list
}
