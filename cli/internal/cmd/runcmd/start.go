package runcmd

import (
	"context"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/connection"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/node/api"
)

// Now is the command that makes a run of a function, a trigger or an
// automation.
func Now(entity, takes, usage, example string, flags []cli.Flag, build func(context.Context, *cmdkit.Session) (any, error)) cmdkit.Command {
	return runEntity().Started(entity, cmdkit.Command{Name: "run", Usage: usage, Argument: takes, Example: example, Unbound: flags}, build)
}

// CallRequest is the request to run the function or automation of the argument.
func CallRequest(ctx context.Context, s *cmdkit.Session) (any, error) {
	data, err := s.Line.Data("data")
	if err == nil {
		err = s.Line.RefuseEmpty()
	}
	call := api.Call{ID: s.Arg(), Data: data, Try: s.Line.Flags.Bool("try"), Key: s.Line.Key(), Again: s.Line.Flags.String("again")}
	if err == nil && s.Line.Flags.Bool("test") {
		return testCall(ctx, s, call)
	}
	return call, err
}

// CallFlags are the flags of CallRequest.
func CallFlags() []cli.Flag {
	return []cli.Flag{cmdkit.CallData(), cmdkit.TextFlag("key", "your own `KEY` for the run: no other open item or run has it"), cmdkit.TextFlag("again", crud.AgainHelp)}
}

// TemplateNamed asks Belfry for a ready function. With "" it returns the first one.
func TemplateNamed(ctx context.Context, conn *connection.Connection, name string) (t api.FunctionTemplate, err error) {
	c, err := conn.Client(ctx)
	if err != nil {
		return t, err
	}
	all, err := c.FunctionTemplates(ctx)
	if err != nil {
		return t, err
	}
	var names []string
	for _, t := range all.Templates {
		if name == "" || strings.EqualFold(t.Name, name) {
			return t, nil
		}
		names = append(names, t.Name)
	}
	return t, api.Errorf(api.NotFound, "", "there is no template %q: use one of %s", name, strings.Join(names, ", "))
}

// testCall is the request that sends a test message. All ready functions take the same data, so a copy may have any name.
func testCall(ctx context.Context, s *cmdkit.Session, call api.Call) (api.Call, error) {
	if call.Data != nil {
		return call, cmderr.Usagef("--test and --data are both given: keep one")
	}
	t, err := TemplateNamed(ctx, s.Conn, "")
	call.Data, call.Try = t.Test, true
	return call, err
}
