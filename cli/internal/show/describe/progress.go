package describe

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
)

const barWidth = 20

// Progress is a bar with the numbers and the note; "" for nil. Without a total, it has no bar.
func Progress(p *eventlog.Progress) string {
	if p == nil {
		return ""
	}

	text := amount(p.Done) + " done"
	if p.Total > 0 {
		percent := int(max(0, min(100*p.Done/p.Total+1e-9, 100))) // else 0.29 of 1 would be 28%
		bar := strings.Repeat("#", percent*barWidth/100)
		text = fmt.Sprintf("[%s%s] %d%% (%s of %s)", bar, strings.Repeat("-", barWidth-len(bar)), percent, amount(p.Done), amount(p.Total))
	}

	if p.Note != "" {
		text += ": " + render.Printable(p.Note)
	}
	return text
}

// amount has at most three decimals.
func amount(n float64) string {
	return strings.TrimSuffix(strings.TrimRight(strconv.FormatFloat(n, 'f', 3, 64), "0"), ".")
}
