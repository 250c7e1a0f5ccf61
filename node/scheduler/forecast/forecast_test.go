package forecast

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// load returns how many runs arrive, or can end, in a second.
type load func(second int) int

func every(seconds, runs int) load {
	return func(second int) int {
		if second%seconds == 0 {
			return runs
		}
		return 0
	}
}

// during has runs in each second from one time to another.
func during(from, to, runs int) load {
	return func(second int) int {
		if second >= from && second <= to {
			return runs
		}
		return 0
	}
}

// simulate returns the forecast of each second.
func simulate(seconds int, arrivals, capacity load) []api.QueueForecast {
	var h History
	var p point
	line := projection.Line{Target: "f"}

	forecasts := make([]api.QueueForecast, seconds)
	for second := range seconds {
		p.backlog += arrivals(second)
		done := min(p.backlog, capacity(second))
		p.backlog -= done
		p.Left += done
		p.Ended += done

		now := eventlog.Time(second * 1000)
		if now%sampleEvery == 0 {
			h.add(now, map[projection.Line]point{line: p})
			p.Flow = projection.Flow{}
		}
		forecasts[second] = h.Forecast(h.ByLine()[line], p.backlog, now)
	}
	return forecasts
}

func TestTheTrendFollowsTheLoad(t *testing.T) {
	twoBursts := func(s int) int { return during(0, 0, 100)(s) + during(40, 40, 60)(s) }

	for _, test := range []struct {
		name               string
		arrivals, capacity load
		from, to           int // seconds
		want               api.QueueTrend
	}{
		{"a burst is too young at first", during(100, 100, 5000), every(1, 10), 100, 114, api.TrendUnknown},
		{"then it drains", during(100, 100, 5000), every(1, 10), 115, 500, api.TrendDraining},
		{"and is gone", during(100, 100, 5000), every(1, 10), 600, 700, api.TrendEmpty},
		{"a long burst drains soon after its end", during(100, 130, 200), every(1, 10), 145, 500, api.TrendDraining},
		{"also if a trickle follows", func(s int) int { return 1 + during(100, 130, 200)(s) }, every(1, 10), 145, 500, api.TrendDraining},
		{"an overload drains a minute after its end", during(0, 400, 30), every(1, 10), 460, 1000, api.TrendDraining},
		{"a burst of slow runs drains between their ends", during(10, 30, 10), every(150, 1), 150, 1500, api.TrendDraining},
		{"a steady overload grows", every(1, 12), every(1, 10), 20, 1000, api.TrendGrowing},
		{"an overload by a burst each minute grows", every(60, 700), every(1, 10), 120, 1000, api.TrendGrowing},
		{"a second burst is no rate yet", twoBursts, every(1, 1), 40, 99, api.TrendUnknown},
		{"a minute later the backlog drains", twoBursts, every(1, 1), 100, 155, api.TrendDraining},
		{"it promises no end once its runs hang", during(0, 0, 130), during(0, 10, 3), 30, 69, api.TrendUnknown},
		{"runs that end in batches drain", during(0, 0, 5000), func(s int) int { return during(0, 20, 5)(s % 60) }, 65, 1000, api.TrendDraining},
		{"an overload of slow runs grows", every(70, 1), every(200, 1), 300, 2000, api.TrendGrowing},
		{"equal rates are steady", func(s int) int { return 10 + during(5, 5, 100)(s) }, every(1, 10), 20, 200, api.TrendSteady},
		{"without any end it is stalled", every(1, 1), every(1, 0), 60, 1000, api.TrendStalled},
		{"it is stalled a minute after its runs began to hang", during(0, 0, 5000), during(0, 300, 10), 360, 1000, api.TrendStalled},
		{"it drains when an executor comes", during(0, 0, 5000), during(600, 1000, 10), 605, 1000, api.TrendDraining},
	} {
		t.Run(test.name, func(t *testing.T) {
			forecasts := simulate(test.to+1, test.arrivals, test.capacity)[test.from:]
			if n := slices.IndexFunc(forecasts, func(f api.QueueForecast) bool { return f.Trend != test.want }); n >= 0 {
				t.Errorf("after %d s, the forecast is %+v, want %s", test.from+n, forecasts[n], test.want)
			}
		})
	}
}

func TestABurstThatHasEndedIsNoRate(t *testing.T) {
	forecasts := simulate(119, during(4, 7, 30), every(1, 1))

	for second := 25; second < len(forecasts); second++ {
		if got := forecasts[second]; got.Arrivals != 0 || got.DoneAt != 123_000 {
			t.Fatalf("after %d s, the forecast is %+v, want an end after 123 s", second, got)
		}
	}
}

func TestTheRatesOfAnUnevenOverloadAreCalm(t *testing.T) {
	uneven := func(second int) int { return every(2+second/60%2*2, 1)(second) } // 30 and 15 a minute, in turns

	for second, got := range simulate(1200, uneven, every(10, 1))[400:] {
		if got.Arrivals < 20 || got.Arrivals > 25 {
			t.Fatalf("after %d s, the forecast is %+v, want about 22 arrivals", 400+second, got)
		}
	}
}

func TestTheEndOfABacklogAllowsForArrivals(t *testing.T) {
	got := simulate(101, func(s int) int { return 4 + during(0, 0, 6006)(s) }, every(1, 10))[100]

	want := api.QueueForecast{Trend: api.TrendDraining, DoneAt: 1_000_000, Arrivals: 240, Completions: 600, WindowMS: 60_000}
	if got != want {
		t.Errorf("the forecast is %+v, want %+v", got, want)
	}
}

func TestAPauseIsNoRate(t *testing.T) {
	working := projection.Flow{Left: 5, Ended: 5}
	flows := slices.Concat(
		slices.Repeat([]projection.Flow{working}, 4), []projection.Flow{{Ended: 1}},
		make([]projection.Flow, 8), // the pause
		[]projection.Flow{{Left: 3, Ended: 2}}, slices.Repeat([]projection.Flow{working}, 3),
	)

	var h History
	var line projection.Line
	backlog := 200
	for n, flow := range flows {
		backlog -= flow.Left
		h.add(eventlog.Time(n)*sampleEvery, map[projection.Line]point{line: {backlog, flow}})
	}

	if got := h.Forecast(h.ByLine()[line], backlog, 0); got.Trend != api.TrendDraining || got.Completions != 60 {
		t.Errorf("the forecast is %+v, want 60 completions a minute", got)
	}
}
