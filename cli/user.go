package cli

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func userVerbs() verb {
	n := entityOf[api.User](eventlog.EntityUser, nil, flags{
		"permissions": {textField("permissions", "`LIST` with commas between: reports,mail").by(func(s *session, flag string) (any, error) {
			return strings.FieldsFunc(s.line.flags.String(flag), func(r rune) bool { return r == ',' || r == ' ' }), nil
		})},
		"is_superuser": {
			boolField("superuser", "may do everything; --superuser=false takes that right away", "is-superuser").as("is_superuser"),
			{
				Flag:  &cli.StringSliceFlag{Name: "field", Usage: "any other field, `KEY=JSON`; repeat it for more: --field 'plan=\"pro\"' --field seats=5"},
				value: furtherFields,
			},
		},
	})
	n.afterChange = func(_ context.Context, s *session, u api.User) {
		if cfg, _ := s.conn.config(); cfg.Token != "" && u.Revision == 1 && !u.IsSuperuser {
			s.term.note("%s is an editor, who may change all code: give less with belfry user set-role", u.ID)
		}
		if u.Further["role"] != nil {
			s.term.note("the field role is for your functions, and gives no rights: see belfry user set-role")
		}
	}
	return records(n, setRole(), listRoles(), tokenVerbs(), linkVerb())
}

func setRole() verb {
	return verb{
		name: "set-role", usage: "say what a user may do", argument: "USER ROLE", severalArguments: true, example: "belfry user set-role ann viewer",
		notes: "The roles are \"none\" (answers approvals), viewer (sees no contents), sender (sends messages and signals) or editor.",
		do: func(ctx context.Context, s *session) error {
			args := s.line.flags.Args().Slice()
			if len(args) != 2 || slices.Contains(args, "") {
				return usagef("set-role takes two arguments, USER and ROLE: see belfry user set-role --help")
			}
			return askAndPrint(ctx, s, "user", "set_role", api.SetRole{ID: args[0], Role: eventlog.Role(args[1])}, func(set api.SetRole) error {
				defer noteWarnings(s, set.Note)
				return s.term.print(set.ID, " has the role ", string(set.Role), "\n")
			})
		},
	}
}

func listRoles() verb {
	return verb{
		name: "roles", usage: "show the role of each user", example: "belfry user roles",
		do: func(ctx context.Context, s *session) error {
			return askAndPrint(ctx, s, "user", "roles", api.RoleList{}, func(found api.Roles) error {
				rows := [][]string{{"USER", "ROLE"}}
				for _, user := range slices.Sorted(maps.Keys(found.Roles)) {
					rows = append(rows, []string{user, found.Roles[user]})
				}
				return s.term.print(align(rows))
			})
		},
	}
}

// furtherFields reads fields that people choose. They are fields of the user's record.
func furtherFields(s *session, flag string) (any, error) {
	fields := severalFields{}
	for _, pair := range s.line.flags.StringSlice(flag) {
		key, text, ok := strings.Cut(pair, "=")
		if !ok || key == "" {
			return nil, usagef("--field %s has no value: write KEY=JSON", pair)
		}
		value := jsontext.Value(text)
		if !value.IsValid() {
			return nil, usagef("--field %s: %s is not JSON: write text in double quotes, as in --field '%s=\"%s\"'", key, text, key, text)
		}
		fields[key] = value
	}
	return fields, nil
}
