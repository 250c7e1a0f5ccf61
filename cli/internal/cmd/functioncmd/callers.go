package functioncmd

import (
	"context"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

func functionCallers(n crud.Entity[api.Function]) cmdkit.Command {
	columns := []render.Column[api.FunctionCaller]{
		{Head: "CALLER", Cell: func(c api.FunctionCaller) string { return c.Function.Name }},
		{Head: "NAMED IN", Cell: namedIn},
		{Head: "LAST CALL", Cell: func(c api.FunctionCaller) string { return render.Time(c.LastCall) }},
	}

	cmd := n.Command("callers", "list the functions whose code may call or schedule one function or automation")
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		return cmdkit.AskAndPrint(ctx, s, "function", "callers", api.CallersInput{Function: s.Arg()}, func(found api.FunctionCallers) error {
			if found.More > 0 {
				s.Term.Note("the list leaves out %s", render.Count(found.More, "caller"))
			}
			return s.Term.Print(render.Table(columns, found.Callers, true))
		})
	}
	return cmd
}

func namedIn(c api.FunctionCaller) string {
	var places []string
	if c.InCode {
		places = append(places, "code")
	}
	if c.InUnfinishedRuns {
		places = append(places, "unfinished runs")
	}
	if c.OnFailure {
		places = append(places, "on_failure")
	}
	return strings.Join(places, ", ")
}
