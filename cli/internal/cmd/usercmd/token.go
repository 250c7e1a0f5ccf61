package usercmd

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/connection"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

func tokenCommand() cmdkit.Command {
	return cmdkit.Group("token", "manage the tokens with which a user logs in", createToken(), listTokens(), deleteToken())
}

func createToken() cmdkit.Command {
	var opts struct {
		name      string
		expires   string
		only      *[]string
		functions *[]string
		project   string
		also      *[]string
		dataDir   *string
	}

	parseOperations := nonEmptyList("--only is empty: name operations such as item.create, or leave it out for all rights of the user")
	parseFunctions := nonEmptyList("--functions is empty: give names or patterns such as 'shop.*', or leave it out for all functions")
	parseAlso := nonEmptyList("--also is empty: give 'trigger.*' or run.signal, or leave it out")

	return cmdkit.Command{
		Name: "create", Usage: "create a token, and print it once", Argument: "[USER]", Notes: forAnotherUser,
		Example: "belfry user token create ann --name laptop --expires 90d\nbelfry user token create shop --only item.create,item.cancel\n" +
			"belfry user token create shop --functions 'shop.*'\nbelfry user token create crm --project crm --also 'trigger.*,run.signal'\n" +
			"belfry user token create admin --name backups --only cluster.backup\nbelfry user token create admin --data belfry-data",
		Flags: bind.Flags{
			bind.String(&opts.name, "name", "a `TEXT` that says what the token is for").Default("command line"),
			bind.String(&opts.expires, "expires", "a `DURATION` such as 90d, or a time (default: never)"),
			bind.Into(&opts.only, bind.StringsFlag("only", "narrow the token to a comma-separated `LIST` of operations (default: all that the role allows)"), parseOperations),
			bind.Into(&opts.functions, bind.StringsFlag("functions",
				"only enqueue, cancel and read the work of this comma-separated `LIST` of functions; a name may end in * (default: all)"), parseFunctions),
			bind.String(&opts.project, "project", "only enqueue, cancel and read the work of the project with this `NAME` (default: all)").NotEmpty(),
			bind.Into(&opts.also, bind.StringsFlag("also",
				"with --functions or --project, add this comma-separated `LIST` of operations: trigger.* for schedules, run.signal for signals"), parseAlso),
			bind.LocalNode(&opts.dataDir),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			if global := &s.Conn.Options; opts.project == "" && !global.ProjectIsDefault { // --project stands before the command
				opts.project = global.Project
				global.Project = ""
			}

			in := api.TokenCreate{ID: s.Arg(), Name: opts.name, Expires: opts.expires, Only: opts.only, Functions: opts.functions, Project: opts.project, Also: opts.also}
			raw, err := askForUser(ctx, s, opts.dataDir, "token_create", in)
			if err != nil {
				return err
			}

			return cmdkit.PrintResponse(s, raw, func(made api.NewTokenInfo) error {
				defer cmdkit.NoteWarnings(s, made.Note)
				if s.Term.IsTerminal(s.Term.Out) && in.IsScoped() {
					defer s.Term.Note("a NATS client sends to %s.ENTITY.VERB, with the inbox prefix %s", made.SubjectPrefix, made.InboxPrefix)
				}
				if s.Term.IsTerminal(s.Term.Out) {
					defer s.Term.Note(`Belfry shows this token only once: "belfry login" saves it`)
				}
				return s.Term.Print(made.Token, "\n")
			})
		},
	}
}

// nonEmptyList refuses an empty list, so that an unset variable does not give a token all rights.
func nonEmptyList(refusal string) func(bind.Value) (*[]string, error) {
	return func(v bind.Value) (*[]string, error) {
		names := bind.Value{Text: strings.Join(v.Texts, ",")}.List()
		if len(names) == 0 {
			return nil, input.Usagef("%s", refusal)
		}
		return &names, nil
	}
}

func operationsOf(t api.TokenInfo) string {
	if t.Only == nil {
		return "all"
	}

	var scope []string
	if t.Functions != nil {
		scope = append(scope, strings.Join(*t.Functions, ","))
	}
	if t.Project != "" {
		scope = append(scope, "the project "+t.Project)
	}

	if scope == nil {
		return strings.Join(*t.Only, ",")
	}
	return "for " + strings.Join(scope, " in ") + ": " + strings.Join(*t.Only, ",")
}

func listTokens() cmdkit.Command {
	columns := []render.Column[api.TokenInfo]{
		{Head: "ID", Cell: func(t api.TokenInfo) string { return t.ID }},
		{Head: "KIND", Cell: func(t api.TokenInfo) string { return string(t.Kind) }},
		{Head: "NAME", Cell: func(t api.TokenInfo) string { return t.Name }},
		{Head: "CREATED", Cell: func(t api.TokenInfo) string { return render.Time(t.CreatedDate) }},
		{Head: "BY", Cell: func(t api.TokenInfo) string { return t.CreatedBy }},
		{Head: "EXPIRES", Cell: func(t api.TokenInfo) string { return cmp.Or(render.Time(t.Expires), "never") }},
		{Head: "OPERATIONS", Cell: operationsOf},
	}
	return cmdkit.Command{
		Name: "list", Usage: "list the tokens, sessions and links of a user, without their secrets", Argument: "[USER]", Notes: forAnotherUser,
		Example: "belfry user token list\nbelfry user token list ann",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "user", "token_list", api.TokenList{ID: s.Arg()}, func(found api.Tokens) error {
				return s.Term.Print(render.Table(columns, found.Tokens, true))
			})
		},
	}
}

func deleteToken() cmdkit.Command {
	var in api.TokenDelete
	return cmdkit.Command{
		Name: "delete", Usage: "revoke a token, a session or a link, and end its connections", Argument: "[USER] ID", SeveralArguments: true,
		Notes:   "ID is the id that list shows. With - in its place, the command asks for the token itself. " + forAnotherUser,
		Example: "belfry user token delete ann 3f9a1c07b2e4\nbelfry user token delete -\nbelfry user token delete ann --all",
		Flags:   bind.Flags{bind.Bool(&in.All, "all", "revoke all tokens, sessions and links of USER at once, instead of one ID")},
		Run:     func(ctx context.Context, s *cmdkit.Session) error { return revoke(ctx, s, in) },
	}
}

func revoke(ctx context.Context, s *cmdkit.Session, in api.TokenDelete) (err error) {
	switch args := s.Args; {
	case in.All && (len(args) != 1 || args[0] == ""):
		return input.Usagef("--all takes only the USER: see belfry user token delete --help")
	case in.All:
		in.ID = args[0]
	case len(args) == 1:
		in.Token = args[0]
	case len(args) == 2:
		in.ID = args[0]
		in.Token = args[1]
	default:
		return input.Usagef("delete takes the ID of a token, after its USER if that is not you: see belfry user token delete --help")
	}

	if in.Token == "-" {
		in.Token, err = s.Term.AskSecret(ctx, "token")
		if err != nil {
			return err
		}
	}

	in.ID = cmp.Or(in.ID, api.UserOfToken(in.Token))
	return cmdkit.AskAndPrint(ctx, s, "user", "token_delete", in, func(gone api.Deleted) error { return s.Term.Print("deleted ", gone.ID, "\n") })
}

func linkCommand() cmdkit.Command {
	var dataDir *string
	return cmdkit.Command{
		Name: "link", Usage: "create a link that logs a user in to the web UI, once", Argument: "[USER]", Notes: forAnotherUser,
		Example: "belfry user link ann\nbelfry user link admin --data belfry-data",
		Flags:   bind.Flags{bind.LocalNode(&dataDir)},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			raw, err := askForUser(ctx, s, dataDir, "link", api.LinkCreate{ID: s.Arg()})
			if err != nil {
				return err
			}

			return cmdkit.PrintResponse(s, raw, func(link api.Link) error {
				defer s.Term.Note("the link works once, until %s", render.Time(link.Expires))
				return s.Term.Print(link.URL, "\n")
			})
		},
	}
}

const forAnotherUser = "USER defaults to you. Only a superuser may name another."

// askForUser sends a request about the user of the argument: as the caller, or with --data as that user.
func askForUser(ctx context.Context, s *cmdkit.Session, dataDir *string, verb string, req any) (jsontext.Value, error) {
	if dataDir == nil {
		return s.Conn.Ask(ctx, "user", verb, req)
	}
	if !api.ValidUserID(s.Arg()) {
		return nil, input.Usagef("--data needs the id of a user, such as admin: see %s --help", s.Command)
	}

	local, err := connection.FindLocalNode(*dataDir)
	if err != nil {
		return nil, err
	}
	return local.Ask(ctx, s.Arg(), verb, req)
}
