package secretcmd

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// Variable is belfry variable.
func Variable() cmdkit.Command {
	return cmdkit.Group("variable", "store plain settings for functions", setVariable(), getVariable(), listVariables(), deleteVariable())
}

func setVariable() cmdkit.Command {
	var request api.VariableSet
	return cmdkit.Command{
		Name: "set", Usage: "store a variable, or replace its value", Argument: "NAME VALUE", SeveralArguments: true,
		Notes: `The next run has the new value. NAME=VALUE works too, also for a value that begins with a dash.
With - as VALUE, the value comes from standard input, as in belfry secret set.
Belfry neither encrypts nor masks a variable, and the audit log keeps each value. Store keys and passwords with belfry secret set.`,
		Example: "belfry variable set SHOP_URL https://shop.example.com\nbelfry function update invoice --env 'SHOP_*'",
		Flags:   bind.Flags{bind.Bool(&request.Force, "force", "store it even if a secret has this name; the secret wins until you delete it")},
		Run: func(ctx context.Context, s *cmdkit.Session) (err error) {
			request.Name, request.Value, err = readAssignment(ctx, s)
			if err != nil {
				return err
			}

			return cmdkit.AskAndPrint(ctx, s, "variable", "set", request, func(variable api.StoredVariable) error {
				err := printVariables(ctx, s, variable)
				if variable.Note != "" {
					s.Term.Note("%s", variable.Note)
				}
				if len(variable.Functions) == 0 {
					s.Term.Note("no function uses %s yet: add it to the env of a function", variable.Name)
					s.Term.Note("tasks get no stored variables: for a task, put it in the --env-file of the application's executor")
				}
				return err
			})
		},
	}
}

func readAssignment(ctx context.Context, s *cmdkit.Session) (name, value string, _ error) {
	args := s.Args
	if len(args) == 2 && args[1] == "-" && !strings.Contains(args[0], "=") {
		input, err := readInput(ctx, s)
		if err != nil {
			return "", "", err
		}

		value, err = new(setOptions).valueOf(input)
		return args[0], value, err
	}

	if len(args) == 1 && strings.Contains(args[0], "=") {
		args = strings.SplitN(args[0], "=", 2)
	}

	switch {
	case len(args) != 2 || strings.Contains(args[0], "="):
		return "", "", input.Usagef("set takes one NAME and one VALUE: put a value with spaces between quotes")
	case !utf8.ValidString(args[1]):
		return "", "", input.Usagef("the value is not UTF-8 text: encode it with base64, and decode it in the function")
	}
	return args[0], args[1], nil
}

func getVariable() cmdkit.Command {
	return cmdkit.Command{
		Name: "get", Usage: "print the value of a variable", Argument: "NAME", Example: "belfry variable get SHOP_URL",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			variable, err := findVariable(ctx, s)
			if err != nil {
				return err
			}

			if s.JSON {
				return s.Term.PrintAsJSON(variable)
			}
			return s.Term.PrintData(variable.Value + "\n")
		},
	}
}

func findVariable(ctx context.Context, s *cmdkit.Session) (api.StoredVariable, error) {
	belfry, err := s.Conn.Client(ctx)
	if err != nil {
		return api.StoredVariable{}, err
	}
	all, err := belfry.Variables(ctx)
	if err != nil {
		return api.StoredVariable{}, err
	}

	for _, variable := range all.Variables {
		if variable.Name == s.Arg() {
			return variable, nil
		}
	}
	return api.StoredVariable{}, api.Errorf(api.NotFound, "", "there is no variable with this name: see belfry variable list")
}

func listVariables() cmdkit.Command {
	return cmdkit.Command{
		Name: "list", Usage: "list the variables with their values", Example: "belfry variable list",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "variable", "list", api.ReadInput{}, func(all api.StoredVariables) error {
				return printVariables(ctx, s, all.Variables...)
			})
		},
	}
}

func deleteVariable() cmdkit.Command {
	var request api.VariableDelete
	return cmdkit.Command{
		Name: "delete", Usage: "delete a variable", Argument: "NAME", Example: "belfry variable delete SHOP_URL",
		Flags: bind.Flags{bind.Bool(&request.Force, "force", "delete it even if functions need it")},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			request.Name = s.Arg()
			return cmdkit.AskAndPrint(ctx, s, "variable", "delete", request, func(deleted api.Deleted) error {
				cmdkit.NoteWarnings(s, deleted.Note)
				return s.Term.Print("deleted ", request.Name, "\n")
			})
		},
	}
}

// printVariables also says which of the values have no effect.
func printVariables(ctx context.Context, s *cmdkit.Session, variables ...api.StoredVariable) error {
	columns := []render.Column[api.StoredVariable]{
		{Head: "NAME", Cell: func(v api.StoredVariable) string { return v.Name }},
		{Head: "VALUE", Cell: func(v api.StoredVariable) string { return cmp.Or(v.Value, `""`) }},
		{Head: "CHANGED", Cell: func(v api.StoredVariable) string { return render.Time(v.ModifiedDate) }},
		{Head: "BY", Cell: func(v api.StoredVariable) string { return v.ModifiedBy }},
		{Head: "USED BY", Cell: func(v api.StoredVariable) string {
			return usersOf(api.Secret{Functions: v.Functions, MoreUsers: v.MoreUsers})
		}},
	}
	err := s.Term.Print(render.Table(columns, variables, true))

	inUse := variablesInUse(ctx, s)
	for _, variable := range variables {
		if variable.Overridden {
			s.Term.Note("a secret also has the name %s, and its value wins: to use the variable, run belfry secret delete %[1]s", variable.Name)
		}
		if slices.ContainsFunc(inUse, func(v api.Variable) bool { return v.Name == variable.Name && v.InFile }) {
			noteFileWins(s, variable.Name)
		}
	}
	return err
}
