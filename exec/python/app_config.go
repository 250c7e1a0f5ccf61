package python

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/wire"
)

// AppConfig names an installed application.
type AppConfig struct {
	// Module is what Python imports, such as shop.celery or shop.celery:app. Defaults to "": no application.
	Module string
	// Pools are those from which the executor takes tasks, or wire.AllPools. Defaults to the application's own.
	Pools []string
	// Dir is the working directory of the application. Each reload follows its links again. Defaults to that of this process.
	Dir string
	// Env has entries such as NAME=value, which win over all other variables. Optional.
	Env []string
}

var moduleName = regexp.MustCompile(`^[\pL\pN_][\pL\pN_.:-]*$`)

// Validate returns the first mistake in c.
func (c AppConfig) Validate() error {
	switch {
	case c.Module == "" && len(c.Pools) > 0:
		return errors.New("--pool selects the tasks of an application: name that with --app")
	case c.Module == "":
		return nil
	case !moduleName.MatchString(c.Module):
		return fmt.Errorf("--app %q is not a module: write it as Python imports it, such as shop.celery", c.Module)
	}
	return wire.NewApp(c.Module, c.Pools, nil).Check()
}

// isBelfrysOwn says whether an entry of an environment may have or name a credential of Belfry, or speaks for its service.
func isBelfrysOwn(entry string) bool {
	name, _, _ := strings.Cut(entry, "=")
	return slices.Contains([]string{
		"BELFRY_TOKEN", "BELFRY_USER", "BELFRY_LOGIN_FILE", "BELFRY_NATS", "BELFRY_NATS_CREDS", "BELFRY_EXEC_CREDENTIALS",
		"BELFRY_FLAGS", "BELFRY_SECRETS_COPY", "BELFRY_SECRETS_ORIGINAL", "NOTIFY_SOCKET",
	}, name)
}

// appEnvironment returns the environment of an application. The last entry of a name counts.
func (v *variables) appEnvironment() []string {
	entries := os.Environ()
	for _, values := range []map[string]string{v.env, v.secrets} {
		for name, value := range values {
			entries = append(entries, name+"="+value)
		}
	}
	return slices.DeleteFunc(entries, isBelfrysOwn)
}
