package functioncmd

import (
	"context"
	"maps"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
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
		Name: "templates", Usage: "list the notification templates, or print the code of one", Argument: "[NAME]", Example: example,
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			if s.Arg() == "" {
				return cmdkit.AskAndPrint(ctx, s, "function", "templates", api.TemplatesInput{}, func(all api.FunctionTemplates) error {
					return s.Term.Print(render.Table(columns, all.Templates, true))
				})
			}
			t, err := templateNamed(ctx, s.Conn, s.Arg())
			switch {
			case err != nil:
				return err
			case s.JSON:
				return s.Term.PrintAsJSON(t)
			}
			return s.Term.PrintData(t.Code)
		},
	}
}

// templateNamed asks Belfry for a ready function. With "" it returns the first one.
func templateNamed(ctx context.Context, conn *connection.Connection, name string) (t api.FunctionTemplate, err error) {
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

// applyTemplate takes the fields whose flags are not given from --template. Without one, a create needs a name and code.
func (o *formOptions) applyTemplate(ctx context.Context, s *cmdkit.Session) error {
	if o.template == "" {
		switch {
		case !o.form.HasAny("name"):
			return input.Usagef("create needs --name: see belfry function create --help")
		case !o.form.HasAny("code"):
			return input.Usagef("create needs --file: see belfry function create --help")
		}
		return nil
	}

	t, err := templateNamed(ctx, s.Conn, o.template)
	if err != nil {
		return err
	}

	fields := map[string]any{"name": t.Name, "description": t.Description, "code": t.Code, "env": t.Env, "retry": t.Retry}
	maps.Copy(fields, o.form.Fields)
	o.form.Fields = fields
	return nil
}

// noteTemplate says what a function from a template needs next.
func (o *formOptions) noteTemplate(s *cmdkit.Session, f api.Function) {
	if o.template == "" {
		return
	}

	s.Term.Note("send a test notification with: belfry function run %q --test", f.Name)
}
