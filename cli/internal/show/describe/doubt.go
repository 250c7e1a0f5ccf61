package describe

import (
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// Doubts is a table of the reasons why work may have been done, or "" for nil.
func Doubts(doubts *[]api.Doubt) string {
	if doubts == nil {
		return ""
	}

	return render.Table([]render.Column[api.Doubt]{
		{Head: "DUE", Cell: func(d api.Doubt) string { return render.Time(d.Time) }},
		{Head: "RUN", Cell: func(d api.Doubt) string { return d.Run }},
		{Head: "MAY HAVE BEEN DONE", Cell: func(d api.Doubt) string { return d.Reason }},
	}, *doubts, true)
}
