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
	"github.com/belfryhq/belfry/node/client"
)

// functionTemplates is the command that shows the ready functions.
func functionTemplates(example string) cmdkit.Command {
	columns := []render.Column[api.FunctionTemplate]{
		{Head: "NAME", Cell: func(t api.FunctionTemplate) string { return t.Name }},
		{Head: "NEEDS", Cell: func(t api.FunctionTemplate) string { return strings.Join(t.Env, ",") }},
		{Head: "DESCRIPTION", Cell: func(t api.FunctionTemplate) string { return t.Description }},
	}
	return cmdkit.Command{
		Name: "templates", Usage: "list the templates of functions, or print the code of one", Argument: "[NAME]", Example: example,
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			if s.Arg() == "" {
				return cmdkit.AskAndPrint(ctx, s, "function", "templates", api.TemplatesInput{}, func(all api.FunctionTemplates) error {
					return s.Term.Print(render.Table(columns, all.Templates, true))
				})
			}
			t, err := templateNamed(ctx, s.Conn, s.Arg(), api.TemplatesInput{})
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
func templateNamed(ctx context.Context, conn *connection.Connection, name string, in api.TemplatesInput) (t api.FunctionTemplate, err error) {
	all, err := client.Call[api.FunctionTemplates](ctx, conn, "function.templates", in)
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

	t, err := templateNamed(ctx, s.Conn, o.template, api.TemplatesInput{})
	if err != nil {
		return err
	}

	isService := t.Test == nil
	if name, isNamed := o.form.Fields["name"].(string); isNamed && isService {
		// Only this request has the name, which the last release would refuse for its own templates.
		t, err = templateNamed(ctx, s.Conn, o.template, api.TemplatesInput{Function: name})
		if err != nil {
			return err
		}
	}

	fields := map[string]any{"name": t.Name, "description": t.Description, "code": t.Code, "env": t.Env, "retry": t.Retry}
	if isService {
		o.serviceSecrets = t.Env
		fields["runs_per_worker"] = t.RunsPerWorker
		fields["isolation"] = t.Isolation
	}
	maps.Copy(fields, o.form.Fields)
	o.form.Fields = fields
	return nil
}

// noteTemplate says what a function from a template needs next.
func (o *formOptions) noteTemplate(s *cmdkit.Session, f api.Function) {
	switch {
	case o.serviceSecrets != nil:
		s.Term.Note("the function reads the secrets %s: see belfry docs other-languages.md", strings.Join(o.serviceSecrets, " and "))
	case o.template != "":
		s.Term.Note("send a test notification with: belfry function run %q --test", f.Name)
	}
}
