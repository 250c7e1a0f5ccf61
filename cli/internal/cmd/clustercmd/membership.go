package clustercmd

import (
	"context"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

func removeCommand() cmdkit.Command {
	columns := []render.Column[api.Removal]{
		{Head: "NODE", Cell: func(r api.Removal) string { return r.Name }},
		{Head: "ROLE", Cell: func(r api.Removal) string { return r.Role }},
		{Head: "STEP", Cell: func(r api.Removal) string { return string(r.Step) }},
		{Head: "PARTITIONS", Cell: func(r api.Removal) string { return strconv.Itoa(r.Partitions) }},
		{Head: "WAITS FOR", Cell: func(r api.Removal) string { return r.WaitsFor }},
	}

	return cmdkit.Command{
		Name: "remove", Argument: "NAME",
		Usage:   "remove a node permanently, whether it is running or not; run the command again to see the progress",
		Example: "belfry cluster remove n4",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "cluster", "remove", api.ClusterRemove{Name: s.Arg()}, func(response api.Removal) error {
				return s.Term.Print(render.Table(columns, []api.Removal{response}, true))
			})
		},
	}
}

func transferCommand() cmdkit.Command {
	columns := []render.Column[api.Transferred]{
		{Head: "LEADER", Cell: func(t api.Transferred) string { return t.Leader }},
	}

	return cmdkit.Command{
		Name: "transfer", Argument: "[NAME]", Usage: "make the node NAME the leader; without a name, any other node",
		Example: "belfry cluster transfer n2",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "cluster", "transfer", api.ClusterTransfer{To: s.Arg()}, func(response api.Transferred) error {
				return s.Term.Print(render.Table(columns, []api.Transferred{response}, true))
			})
		},
	}
}
