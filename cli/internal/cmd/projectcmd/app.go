package projectcmd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/envfile"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/cli/project"
	"github.com/belfryhq/belfry/exec/python/secretmask"
	"github.com/belfryhq/belfry/exec/sys/ansi"
)

// appImporter imports the application of a project.
type appImporter struct {
	python    string
	variables envfile.Variables // only Python gets them, so a BELFRY_TOKEN among them leaves the login alone
}

// masker masks the secrets in a text.
type masker func(text string) string

// run returns the mask of the secrets, which the application's warnings may contain too.
func (i appImporter) run(ctx context.Context, term *terminal.Terminal, p *project.Project) (mask masker, _ error) {
	if p.App() == "" && i.variables.Env.Path+i.variables.Secrets.Path != "" {
		return nil, input.Usagef("--env-file and --secrets-file apply only to the import of an application: give --app, or leave them out")
	}

	env, mask, err := i.environment(term)
	if err != nil {
		return nil, err
	}

	err = p.ImportApp(ctx, i.python, env)
	return mask, printTraceback(term, masked(err, mask))
}

// environment reads the files of variables.
func (i appImporter) environment(term *terminal.Terminal) (env []string, mask masker, _ error) {
	plain, secrets, err := i.variables.Read(slog.New(slog.NewTextHandler(term.Errs, nil)))
	if err != nil {
		return nil, nil, err
	}

	for _, variables := range []map[string]string{plain, secrets} {
		for name, value := range variables {
			env = append(env, name+"="+value)
		}
	}
	return env, secretmask.New(secrets).Text, nil
}

func masked(err error, mask masker) error {
	if err != nil && mask(err.Error()) != err.Error() {
		return errors.New(mask(err.Error()))
	}
	return err
}

// printTraceback prints the further lines of an import's error, and returns the first one.
func printTraceback(term *terminal.Terminal, err error) error {
	if err == nil || !strings.Contains(err.Error(), "\n") {
		return err
	}

	first, traceback, _ := strings.Cut(err.Error(), "\n")
	for line := range strings.Lines(traceback) {
		_, _ = fmt.Fprintln(term.Errs, ansi.Plain(strings.TrimRight(line, "\r\n"))) // a failure cannot be reported elsewhere
	}
	return errors.New(first)
}
