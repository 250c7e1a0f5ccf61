package functioncmd

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/cmd/runcmd"
	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/node/api"
)

// functionTemplates is the command that shows the ready functions.
func functionTemplates(example string) cmdkit.Command {
	columns := []render.Column[api.FunctionTemplate]{
		{Head: "NAME", Cell: func(t api.FunctionTemplate) string { return t.Name }},
		{Head: "NEEDS", Cell: func(t api.FunctionTemplate) string { return strings.Join(t.Env, ",") }},
		{Head: "DESCRIPTION", Cell: func(t api.FunctionTemplate) string { return t.Description }},
	}
	return cmdkit.Command{
		Name: "templates", Usage: "list the ready functions that send messages to people, or print the code of one", Argument: "[NAME]", Example: example,
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			if s.Arg() == "" {
				return cmdkit.AskAndPrint(ctx, s, "function", "templates", api.TemplatesInput{}, func(all api.FunctionTemplates) error {
					return s.Term.Print(render.Table(columns, all.Templates, true))
				})
			}
			t, err := runcmd.TemplateNamed(ctx, s.Conn, s.Arg())
			switch {
			case err != nil:
				return err
			case s.JSON:
				return s.Term.PrintAsJSON(t)
			}
			return s.Term.Print(t.Code)
		},
	}
}

// createFunction is function create. With --template, a ready function has the fields whose flags are not given.
func createFunction(n crud.Entity[api.Function]) cmdkit.Command {
	v := n.Create(func(ctx context.Context, s *cmdkit.Session, record map[string]any) error {
		name := s.Line.Flags.String("template")
		if name == "" {
			if missing := slices.IndexFunc(n.Required(), func(flag string) bool { return !s.Line.Flags.IsSet(flag) }); missing >= 0 {
				return cmderr.Usagef("create needs --%s: see belfry function create --help", n.Required()[missing])
			}
			return nil
		}
		t, err := runcmd.TemplateNamed(ctx, s.Conn, name)
		given := maps.Clone(record)
		maps.Copy(record, map[string]any{"name": t.Name, "description": t.Description, "code": t.Code, "env": t.Env, "retry": t.Retry})
		maps.Copy(record, given)
		return err
	})
	v.Required = nil
	v.Unbound = append(v.Unbound, cmdkit.TextFlag("template", "begin with the ready function `NAME`: slack, email, email-to or webhook. Other flags replace its fields"))
	return v
}

// noteTemplate says what a function from a template needs next.
func noteTemplate(s *cmdkit.Session, f api.Function) {
	if s.Line.Flags.String("template") == "" {
		return
	}
	if len(f.Env) > 0 {
		s.Term.Note("it needs %s in the --secrets-file of its executor, which reads the file when it starts, and at belfry cluster reload", strings.Join(f.Env, ", "))
	}
	s.Term.Note("send a test message with: belfry function run %q --test", f.Name)
}
