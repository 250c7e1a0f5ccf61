package cli

import (
	"context"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

func reloadVerb() verb {
	return verb{
		name: "reload", usage: "retire warm workers and reread --env-file and --secrets-file everywhere, without interrupting a run",
		example: "belfry cluster reload",
		do: func(ctx context.Context, s *session) error {
			raw, err := s.conn.ask(ctx, "cluster", "reload", struct{}{})
			if err != nil {
				return err
			}
			answer, err := decode[api.Reloaded](raw)
			if err != nil {
				return err
			}

			rows, missing := reloadRows(answer)
			err = printAnswer(s, raw, func(api.Reloaded) error { return s.term.print(align(rows)) })
			if err != nil || answer.Complete {
				return err
			}
			return fmt.Errorf("the reload is incomplete: see the errors of %s", strings.Join(missing, ", "))
		},
	}
}

// reloadRows returns the table of a reload, and the executors and nodes that have not confirmed it.
func reloadRows(answer api.Reloaded) (rows [][]string, missing []string) {
	rows = [][]string{{"KIND", "NAME", "STATUS", "ERROR"}}
	add := func(kind string, results []api.ReloadResult) {
		for _, r := range results {
			rows = append(rows, []string{kind, r.Name, string(r.Status), printable(r.Error)})
			if r.Status != api.ReloadDone {
				missing = append(missing, kind+" "+r.Name)
			}
		}
	}

	add("executor", answer.Executors)
	add("node", answer.Nodes)
	return rows, missing
}
