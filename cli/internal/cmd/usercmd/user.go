package usercmd

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/cmderr"
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/crud"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry user.
func Command() cmdkit.Command {
	n := crud.Of[api.User](eventlog.EntityUser, nil, crud.Flags{
		"permissions": {crud.TextField("permissions", "`LIST` with commas between: reports,mail").By(func(s *cmdkit.Session, flag string) (any, error) {
			return strings.FieldsFunc(s.Line.Flags.String(flag), func(r rune) bool { return r == ',' || r == ' ' }), nil
		})},
		"is_superuser": {
			crud.BoolField("superuser", "may do everything; --superuser=false takes that right away", "is-superuser").As("is_superuser"),
			{
				Flag:  &cli.StringSliceFlag{Name: "field", Usage: "any other field, `KEY=JSON`; repeat it for more: --field 'plan=\"pro\"' --field seats=5"},
				Value: furtherFields,
			},
		},
	})
	n.AfterChange = func(_ context.Context, s *cmdkit.Session, u api.User) {
		if cfg, _ := s.Conn.Config(); cfg.Token != "" && u.Revision == 1 && !u.IsSuperuser {
			s.Term.Note("%s is an editor, who may change all code: give less with belfry user set-role", u.ID)
		}
		if u.Further["role"] != nil {
			s.Term.Note("the field role is for your functions, and gives no rights: see belfry user set-role")
		}
	}
	return crud.Commands(n, setRole(), listRoles(), tokenCommand(), linkCommand())
}

func setRole() cmdkit.Command {
	return cmdkit.Command{
		Name: "set-role", Usage: "say what a user may do", Argument: "USER ROLE", SeveralArguments: true, Example: "belfry user set-role ann viewer",
		Notes: "The roles are \"none\" (answers approvals), viewer (sees no contents), sender (sends messages and signals) or editor.",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			args := s.Args
			if len(args) != 2 || slices.Contains(args, "") {
				return cmderr.Usagef("set-role takes two arguments, USER and ROLE: see belfry user set-role --help")
			}
			return cmdkit.AskAndPrint(ctx, s, "user", "set_role", api.SetRole{ID: args[0], Role: eventlog.Role(args[1])}, func(set api.SetRole) error {
				defer cmdkit.NoteWarnings(s, set.Note)
				return s.Term.Print(set.ID, " has the role ", string(set.Role), "\n")
			})
		},
	}
}

func listRoles() cmdkit.Command {
	return cmdkit.Command{
		Name: "roles", Usage: "show the role of each user", Example: "belfry user roles",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "user", "roles", api.RoleList{}, func(found api.Roles) error {
				rows := [][]string{{"USER", "ROLE"}}
				for _, user := range slices.Sorted(maps.Keys(found.Roles)) {
					rows = append(rows, []string{user, found.Roles[user]})
				}
				return s.Term.Print(render.Align(rows))
			})
		},
	}
}

// furtherFields reads fields that people choose. They are fields of the user's record.
func furtherFields(s *cmdkit.Session, flag string) (any, error) {
	fields := crud.SeveralFields{}
	for _, pair := range s.Line.Flags.StringSlice(flag) {
		key, text, ok := strings.Cut(pair, "=")
		if !ok || key == "" {
			return nil, cmderr.Usagef("--field %s has no value: write KEY=JSON", pair)
		}
		value := jsontext.Value(text)
		if !value.IsValid() {
			return nil, cmderr.Usagef("--field %s: %s is not JSON: write text in double quotes, as in --field '%s=\"%s\"'", key, text, key, text)
		}
		fields[key] = value
	}
	return fields, nil
}
