package runcmd

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/render"
	"github.com/belfryhq/belfry/node/api"
)

func runBacklog() cmdkit.Command {
	return cmdkit.Command{
		Name: "backlog", Usage: "count the tasks of applications that are due and have not started, for each pool",
		Example: "belfry run backlog",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "run", "backlog", api.ReadInput{}, func(backlog api.Backlog) error {
				return printBacklog(s, backlog.Pools)
			})
		},
	}
}

func printBacklog(s *cmdkit.Session, pools map[string]int) error {
	if len(pools) == 0 {
		s.Term.Note("no task waits")
		return nil
	}

	return s.Term.Print(render.Table([]render.Column[string]{
		{Head: "POOL", Cell: render.Printable},
		{Head: "DUE", Cell: func(pool string) string { return strconv.Itoa(pools[pool]) }},
	}, slices.Sorted(maps.Keys(pools)), true))
}
