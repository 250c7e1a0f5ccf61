package check

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// allowance is what a limit allows, in all or in each group.
type allowance struct {
	concurrency, starts, burst int
	period                     time.Duration
	// claims has the times of the last claims since the rate was set, by group: as many as a period may have.
	claims map[string][]time.Time
}

// change applies the fields that an event sets.
func (b *allowance) change(concurrency json.RawMessage, rate *string, burst *int) {
	if concurrency != nil {
		b.concurrency, _ = strconv.Atoi(string(concurrency)) // null gives 0
	}
	if burst != nil {
		b.burst, b.claims = *burst, nil
	}
	if rate != nil {
		starts, period, _ := strings.Cut(*rate, "/")
		b.starts, _ = strconv.Atoi(starts) // "" gives 0
		b.period, b.claims = 0, nil
		if days, rest, found := strings.Cut(period, "d"); found {
			n, _ := strconv.Atoi(days)
			b.period, period = time.Duration(n)*24*time.Hour, rest
		}
		b.period += durationOf(&period)
	}
}

// judge judges a claim by the concurrency (Q2) and the rate (Q3). open includes its attempt.
func (b *allowance) judge(findings *Findings, e *Event, of, group string, open int) {
	if b.concurrency > 0 && open > b.concurrency {
		findings.fail("Q2", e.place(), "with the claim of %s at %d, %s has %d open attempts, and allows %d", e.Subject, e.Seq, of, open, b.concurrency)
	}
	if b.starts == 0 {
		return
	}
	if b.claims == nil {
		b.claims = map[string][]time.Time{}
	}
	last, most := b.claims[group], b.starts+b.burst
	if len(last) == most {
		if within := e.Time.Sub(last[0]); within < b.period {
			findings.fail("Q3", e.place(), "with the claim of %s at %d, %s has %d claims within %s, and allows %d in %s", e.Subject, e.Seq, of, most+1, within, most, b.period)
		}
		last = last[1:]
	}
	b.claims[group] = append(last, e.Time)
}
