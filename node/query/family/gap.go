package family

import (
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// The values of api.LineageView.Gaps.
const (
	gapPruned   = "pruned"
	gapToken    = "token"
	gapEncoded  = "encoded"
	gapDistance = "distance"
	gapSize     = "size"
)

// gaps are the reasons for which relatives may be missing.
type gaps map[string]bool

func (g gaps) explain(view *api.LineageView, begins projection.Mark) {
	var notes []string
	explain := func(gap, note string) {
		if g[gap] {
			view.Gaps = append(view.Gaps, gap)
			notes = append(notes, note)
		}
	}

	explain(gapPruned, "relatives that ended before history begins are pruned, so some may be missing")
	explain(gapToken, "some relatives are outside the project or the scope of the token, so they and their own relatives are missing")
	explain(gapEncoded, "a message has an encoded body, so any tasks that were to follow it are missing")
	explain(gapDistance, fmt.Sprintf("relatives more than %d generations away are missing: open the first or the last run", api.LineageDistanceMax))
	explain(gapSize, "the family is too large for one response, so some relatives are missing, also from the counts")

	view.Note = strings.Join(notes, "\n")
	if g[gapPruned] {
		view.HistorySince = begins.Time
	}
}
