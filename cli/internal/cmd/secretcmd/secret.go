package secretcmd

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry secret.
func Command() cmdkit.Command {
	return cmdkit.Group("secret", "store API keys and passwords for functions and webhooks", setSecret(), listSecrets(), deleteSecret(), rekeySecrets())
}

func listSecrets() cmdkit.Command {
	return cmdkit.Command{
		Name: "list", Usage: "list the secrets without their values, and the names that still need one", Example: "belfry secret list",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "secret", "list", api.ReadInput{}, func(all api.Secrets) error {
				err := printSecrets(s, all.Secrets...)
				noteOldKeys(s, all)
				for _, v := range variablesInUse(ctx, s) {
					noteVariable(s, v)
				}
				return err
			})
		},
	}
}

func deleteSecret() cmdkit.Command {
	var request api.SecretDelete
	return cmdkit.Command{
		Name: "delete", Usage: "delete a secret", Argument: "NAME", Example: "belfry secret delete STRIPE_KEY",
		Flags: bind.Flags{bind.Bool(&request.Force, "force", "delete it even if functions or webhooks use it")},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			request.Name = s.Arg()
			return cmdkit.AskAndPrint(ctx, s, "secret", "delete", request, func(deleted api.Deleted) error {
				cmdkit.NoteWarnings(s, deleted.Note)
				return s.Term.Print("deleted ", request.Name, "\n")
			})
		},
	}
}

func printSecrets(s *cmdkit.Session, secrets ...api.Secret) error {
	columns := []render.Column[api.Secret]{
		{Head: "NAME", Cell: func(secret api.Secret) string { return secret.Name }},
		{Head: "CHANGED", Cell: func(secret api.Secret) string { return render.Time(secret.ModifiedDate) }},
		{Head: "BY", Cell: func(secret api.Secret) string { return secret.ModifiedBy }},
		{Head: "KEY", Cell: func(secret api.Secret) string { return secret.KeyID }},
		{Head: "STATE", Cell: stateOf},
		{Head: "USED BY", Cell: usersOf},
	}
	return s.Term.Print(render.Table(columns, secrets, true))
}

func noteOldKeys(s *cmdkit.Session, all api.Secrets) {
	if slices.ContainsFunc(all.Secrets, func(secret api.Secret) bool { return secret.KeyID != all.KeyID && !secret.Unreadable }) {
		s.Term.Note("the current key is %s, and some secrets still need an older one: run belfry secret rekey", all.KeyID)
	}
}

func stateOf(secret api.Secret) string {
	if secret.Unreadable {
		return "unreadable: set it again"
	}
	return "stored"
}

func usersOf(secret api.Secret) string {
	var names []string
	for _, user := range slices.Concat(secret.Functions, secret.Hooks) {
		names = append(names, render.NameOrID(user))
	}
	if secret.MoreUsers > 0 {
		names = append(names, fmt.Sprintf("%d more", secret.MoreUsers))
	}
	return strings.Join(names, ", ")
}

// variablesInUse asks secret.check. Its failure does not fail the command, whose own request has succeeded.
func variablesInUse(ctx context.Context, s *cmdkit.Session) []api.Variable {
	belfry, err := s.Conn.Client(ctx)
	if err != nil {
		return nil
	}

	checked, err := belfry.CheckSecrets(ctx, api.SecretCheck{})
	if err != nil && !api.Is(err, api.Forbidden) {
		s.Term.Note("the use of secrets was not checked: %v", err)
	}
	return checked.Variables
}

func noteVariable(s *cmdkit.Session, v api.Variable) {
	if v.Problem != "" {
		s.Term.Note("%s: %s", render.NameOrID(v.Affects), v.Problem)
	}
	if v.Stored && v.InFile {
		noteFileWins(s, v.Name)
	}
	if v.Stored && v.Plain {
		s.Term.Note("the secret %s wins over a variable with that name, which stays readable: run belfry variable delete %[1]s", v.Name)
	}
}

func noteFileWins(s *cmdkit.Session, name string) {
	s.Term.Note("a server's --secrets-file or --env-file also has %s, and that value wins: remove it there, and run belfry cluster reload", name)
}
