package describe

import (
	"fmt"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Forecast says what becomes of a backlog. It is "" without one.
func Forecast(f api.QueueForecast, now eventlog.Time) string {
	rates := fmt.Sprintf(" (%s in, %s out a minute)", rate(f.Arrivals), rate(f.Completions))

	switch f.Trend {
	case api.TrendEmpty:
		return ""
	case api.TrendDraining:
		gone := "gone in " + render.Span(max(time.Second, f.DoneAt.Std().Sub(now.Std()).Round(time.Second)))
		if f.Stopped > 0 {
			gone += fmt.Sprintf(", except %d blocked", f.Stopped)
		}
		return gone + rates
	case api.TrendSteady, api.TrendGrowing:
		return string(f.Trend) + rates
	case api.TrendUnknown:
		return "too early to tell"
	case api.TrendWaiting:
		return "no run has ended lately"
	case api.TrendStalled:
		return "stalled"
	}
	return render.Printable(string(f.Trend))
}

func rate(perMinute float64) string {
	if perMinute > 0 && perMinute < 10 {
		return fmt.Sprintf("%.1f", perMinute)
	}
	return fmt.Sprintf("%.0f", perMinute)
}
