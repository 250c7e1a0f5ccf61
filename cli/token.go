package cli

import (
	"cmp"
	"context"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/node/api"
)

func tokenVerbs() verb {
	return group("token", "the tokens with which a user logs in", createToken(), listTokens(), deleteToken())
}

func createToken() verb {
	return verb{
		name: "create", usage: "make a token and print it, this one time", argument: "[USER]", notes: forAnotherUser,
		example: "belfry user token create ann --name laptop --expires 90d\nbelfry user token create admin --data belfry-data",
		flags: []cli.Flag{
			&cli.StringFlag{Name: "name", Usage: "`TEXT` that tells what the token is for", Value: "command line"},
			textFlag("expires", "a `DURATION` such as 90d, or a time (default: never)"),
			localFlag(),
		},
		do: func(ctx context.Context, s *session) error {
			in := api.TokenCreate{ID: s.line.arg(), Name: s.line.flags.String("name"), Expires: s.line.flags.String("expires")}
			raw, err := askForUser(ctx, s, "token_create", in)
			if err != nil {
				return err
			}
			return printAnswer(s, raw, func(made api.NewTokenInfo) error {
				if s.term.isTerminal(s.term.out) {
					defer s.term.note(`Belfry shows this token only once: "belfry login" keeps it`)
				}
				return s.term.print(made.Token, "\n")
			})
		},
	}
}

func listTokens() verb {
	columns := []column[api.TokenInfo]{
		{"ID", func(t api.TokenInfo) string { return t.ID }},
		{"KIND", func(t api.TokenInfo) string { return string(t.Kind) }},
		{"NAME", func(t api.TokenInfo) string { return t.Name }},
		{"CREATED", func(t api.TokenInfo) string { return formatTime(t.CreatedDate) }},
		{"BY", func(t api.TokenInfo) string { return t.CreatedBy }},
		{"EXPIRES", func(t api.TokenInfo) string { return cmp.Or(formatTime(t.Expires), "never") }},
	}
	return verb{
		name: "list", usage: "list the tokens, sessions and links of a user, without their secrets", argument: "[USER]", notes: forAnotherUser,
		example: "belfry user token list\nbelfry user token list ann",
		do: func(ctx context.Context, s *session) error {
			return askAndPrint(ctx, s, "user", "token_list", api.TokenList{ID: s.line.arg()}, func(found api.Tokens) error {
				return s.term.print(table(columns, found.Tokens, true))
			})
		},
	}
}

func deleteToken() verb {
	return verb{
		name: "delete", usage: "revoke a token, a session or a link, and end its connections", argument: "[USER] ID", severalArguments: true,
		notes:   "ID is the id that list shows. With - in its place, the command asks for the token itself. " + forAnotherUser,
		example: "belfry user token delete ann 3f9a1c07b2e4\nbelfry user token delete -\nbelfry user token delete ann --all",
		flags:   []cli.Flag{boolFlag("all", "revoke all tokens, sessions and links of USER at once, in place of ID")},
		do: func(ctx context.Context, s *session) (err error) {
			in := api.TokenDelete{All: s.line.flags.Bool("all")}
			switch args := s.line.flags.Args().Slice(); {
			case in.All && (len(args) != 1 || args[0] == ""):
				return usagef("--all takes only the USER: see belfry user token delete --help")
			case in.All:
				in.ID = args[0]
			case len(args) == 1:
				in.Token = args[0]
			case len(args) == 2:
				in.ID, in.Token = args[0], args[1]
			default:
				return usagef("delete takes the ID of a token, after its USER if that is not you: see belfry user token delete --help")
			}
			if in.Token == "-" {
				if in.Token, err = s.term.askSecret(ctx, "token"); err != nil {
					return err
				}
			}
			in.ID = cmp.Or(in.ID, api.UserOfToken(in.Token))
			return askAndPrint(ctx, s, "user", "token_delete", in, func(gone api.Deleted) error { return s.term.print("deleted ", gone.ID, "\n") })
		},
	}
}

func linkVerb() verb {
	return verb{
		name: "link", usage: "make a link that logs a user in on the page, once", argument: "[USER]", notes: forAnotherUser,
		example: "belfry user link ann\nbelfry user link admin --data belfry-data",
		flags:   []cli.Flag{localFlag()},
		do: func(ctx context.Context, s *session) error {
			raw, err := askForUser(ctx, s, "link", api.LinkCreate{ID: s.line.arg()})
			if err != nil {
				return err
			}
			return printAnswer(s, raw, func(link api.Link) error {
				defer s.term.note("the link works once, until %s", formatTime(link.Expires))
				return s.term.print(link.URL, "\n")
			})
		},
	}
}

const forAnotherUser = "USER defaults to you. Only a superuser may name another."

func localFlag() cli.Flag {
	return textFlag("data", "data `DIR` of a node that runs on this machine: then you need no token")
}

// askForUser sends a request about the user of the argument: as the caller, or with --data as that user.
func askForUser(ctx context.Context, s *session, verb string, req any) (jsontext.Value, error) {
	if !s.line.flags.IsSet("data") {
		return s.conn.ask(ctx, "user", verb, req)
	}
	if !api.ValidUserID(s.line.arg()) {
		return nil, usagef("--data needs the id of a user, such as admin: see %s --help", s.line.flags.Command.HelpName)
	}
	local, err := findLocalNode(s.line.flags.String("data"))
	if err != nil {
		return nil, err
	}
	return local.ask(ctx, s.line.arg(), verb, req)
}
