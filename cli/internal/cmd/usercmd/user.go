package usercmd

import (
	"context"
	"encoding/json/jsontext"
	"maps"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry user.
func Command() cmdkit.Command {
	n := crud.Of[api.User](eventlog.EntityUser, nil)
	n.Form.Parse("permissions", bind.StringFlag("permissions", "a comma-separated `LIST`, such as reports,mail"), func(v bind.Value) (any, error) { return v.List(), nil })
	n.Form.Bind("is_superuser",
		n.Form.Into("access_role", bind.StringFlag("role", "the `ROLE`: none, viewer, sender, auditor, operator, editor or maintainer; a new user is an editor by default"), crud.Text),
		n.Form.Into("is_superuser", bind.BoolFlag("superuser", "make the user a superuser, who may do everything; --superuser=false takes that right away").Alias("is-superuser"), crud.Bool),
		bind.StringsFlag("field", "any other field, `KEY=JSON`; repeat it for more: --field 'plan=\"pro\"' --field seats=5").
			OnValue(func(v bind.Value) error { return addFields(n.Form.Fields, v.Texts) }),
	)

	n.AfterChange = func(_ context.Context, s *cmdkit.Session, u api.User) {
		if cfg, _ := s.Conn.Config(); cfg.Token != "" && u.Revision == 1 && !u.IsSuperuser {
			s.Term.Note("%s is an editor, who may change all code: give less with belfry user set-role", u.ID)
		}
	}

	create := n.Create(nil)
	restore := bind.BoolFlag("restore", "reuse a deleted user's id for the same person, who then answers the approvals that name it; give --role again")
	create.Flags = append(create.Flags, n.Form.Into("restore", restore, crud.Bool))

	return cmdkit.Group(n.Name, n.Kind.About, create, n.Get(), n.List(crud.ByName()), n.Count(crud.ByName()), n.Update(), deleteUser(n),
		setRole(), listRoles(), tokenCommand(), linkCommand(), identityCommand())
}

func setRole() cmdkit.Command {
	return cmdkit.Command{
		Name: "set-role", Usage: "set the role of a user", Argument: "USER ROLE", SeveralArguments: true, Example: "belfry user set-role ann viewer",
		Notes: "The roles are \"none\" (answers approvals), viewer (sees no payloads), sender (sends messages and signals), " +
			"auditor (reads everything), operator (also pauses, resumes, starts, cancels and reruns), editor (changes code) " +
			"or maintainer (also changes work that runs as others).",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			args := s.Args
			if len(args) != 2 || slices.Contains(args, "") {
				return input.Usagef("set-role takes two arguments, USER and ROLE: see belfry user set-role --help")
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

// addFields adds fields of the user's record that people choose.
func addFields(fields map[string]any, pairs []string) error {
	for _, pair := range pairs {
		key, text, ok := strings.Cut(pair, "=")
		if !ok || key == "" {
			return input.Usagef("--field %s has no value: write KEY=JSON", pair)
		}

		value := jsontext.Value(text)
		if !value.IsValid() {
			return input.Usagef("--field %s: %s is not JSON: write text in double quotes, as in --field '%s=\"%s\"'", key, text, key, text)
		}
		fields[key] = value
	}
	return nil
}
