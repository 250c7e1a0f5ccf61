package secretcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func rekeySecrets() cmdkit.Command {
	return cmdkit.Command{
		Name: "rekey", Usage: "encrypt all secrets, also those in results and data, with the first key of secrets.key", Example: "belfry secret rekey",
		Run: rekey,
	}
}

func rekey(ctx context.Context, s *cmdkit.Session) error {
	done, err := followRekey(ctx, s)
	if errors.Is(err, context.Canceled) {
		return errors.New("interrupted: keep the old key, and run belfry secret rekey again")
	}
	if err != nil {
		return err
	}

	if err := printRekeyed(s, done); err != nil {
		return err
	}
	if done.UnreadableCount > 0 {
		return errors.New("some values cannot be decrypted: append their keys to secrets.key on each node, and run belfry secret rekey again; " +
			"if a key is lost, set its secrets again")
	}

	if done.Pass == 1 { // the new key may be below the old one
		s.Term.Note("nothing has changed, since all values already use the first key of secrets.key: " +
			"make sure that the new key is the first line before you remove the others")
		return nil
	}

	s.Term.Note("only the first line of secrets.key is needed now: remove the others on each node, and keep a copy of them for older backups")
	return nil
}

// followRekey returns the last response, with all unreadable values of its pass.
func followRekey(ctx context.Context, s *cmdkit.Session) (last api.RekeyProgress, _ error) {
	defer s.Term.EndProgress()

	for progress, err := range client.Pages[api.RekeyProgress](ctx, s.Conn, "secret.rekey", api.SecretRekey{}) {
		if err != nil {
			return last, err
		}

		if progress.Pass == last.Pass {
			last.Unreadable = append(last.Unreadable, progress.Unreadable...)
			progress.Unreadable = last.Unreadable
		}
		last = progress

		s.Term.Progress("pass %d: checked %s, %s", last.Pass, render.Count(last.Checked, "record"), encryptedSoFar(last))
	}
	return last, nil
}

func encryptedSoFar(p api.RekeyProgress) string {
	return "encrypted " + render.Count(p.Secrets, "secret") + " and " + render.Count(p.Results, "other value")
}

func printRekeyed(s *cmdkit.Session, done api.RekeyProgress) error {
	if s.JSON {
		return s.Term.PrintAsJSON(done)
	}

	lines := []string{encryptedSoFar(done), " with the key ", render.Printable(done.KeyID), "\n"}
	for _, value := range done.Unreadable {
		lines = append(lines, render.Printable(describeUnreadable(value)), "\n")
	}
	return s.Term.Print(lines...)
}

func describeUnreadable(v api.UnreadableValue) string {
	owner := "the secret " + v.Secret
	switch {
	case v.Step > 0:
		owner = fmt.Sprintf("step %d of %s", v.Step, v.Run)
	case v.Run != "":
		owner = "a value of " + v.Run
	case v.Record != "":
		owner = "a value of " + v.Record
	}

	if v.Damaged {
		return owner + " is damaged"
	}
	return owner + " needs the key " + v.KeyID
}
