package crud

import (
	"context"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// Search is the command that finds items or runs by a text. The filter must have a Text.
func (n Entity[R]) Search(filter Filter, matchOf func(R) *api.TextMatch) cmdkit.Command {
	n.Columns = slices.DeleteFunc(slices.Clone(n.Columns), func(c render.Column[R]) bool {
		return !slices.Contains([]string{"ID", "NAME", "STATUS", "DUE", "SCHEDULED"}, c.Head) // the match needs the room
	})
	n.Columns = append(n.Columns, dataColumn[R](), render.Column[R]{Head: "MATCH", Cell: func(r R) string { return matchInWords(matchOf(r)) }})
	filter.ShowsData = nil

	cmd := n.List(filter)
	cmd.Name = "search"
	cmd.Argument = "TEXT"
	cmd.Usage = "find " + n.noun() + "s by a text in their name, title, key, data, result, error or output"
	cmd.Example = n.Example("search")

	list := cmd.Run
	cmd.Run = func(ctx context.Context, s *cmdkit.Session) error {
		*filter.Text = s.Arg()
		return list(ctx, s)
	}
	return cmd
}

// ArgumentFilter is the flag that narrows a search to whole arguments.
func ArgumentFilter(field *bool) bind.Flag {
	return bind.Bool(field, "argument", "only if an argument is exactly the text, such as an order's id")
}

// dataColumn shows the summary of the data of an item or a run.
func dataColumn[R any]() render.Column[R] {
	return render.Column[R]{Head: "DATA", Cell: cellOf[R]([]string{"about"})}
}

// matchInWords returns a text such as "output of attempt 2: sent INV-150".
func matchInWords(match *api.TextMatch) string {
	if match == nil {
		return ""
	}

	place := match.Field
	if match.Path != "" {
		place += "." + match.Path
	}
	if match.Step != "" {
		place += fmt.Sprintf(" of step %q", match.Step)
	}
	if match.Attempt != 0 {
		place += fmt.Sprintf(" of attempt %d", match.Attempt)
	}
	return place + ": " + match.Excerpt
}
