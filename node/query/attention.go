package query

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

const (
	// surveyPortion is how many runs or triggers a survey examines under one lock: a few milliseconds.
	surveyPortion = 100
	// A survey that has read more than surveyCheapRows rows is reused for surveyReuse. So browsers and scrapes cannot keep
	// a node busy that already has a backlog.
	surveyCheapRows = 10_000
	surveyReuse     = 10 * time.Second
)

// survey finds the work that is not being done. Any node can make one, and it needs nothing from the leader's memory.
type survey struct {
	reader  *Reader
	now     eventlog.Time
	overdue eventlog.Time // work that was due by then is overdue
	since   eventlog.Time // entries about an earlier past are left out
	found   []api.Attention
	rows    int // that it has read
}

// run asks all sources. A new kind of entry needs a source here, and its name in api.AttentionKinds.
func (s *survey) run(ctx context.Context) error {
	for _, source := range []func(context.Context) error{s.findOverdue, s.findExpired, s.findTriggers} {
		if err := source(ctx); err != nil {
			return err
		}
	}

	kinds := api.AttentionKinds()
	slices.SortFunc(s.found, func(a, b api.Attention) int {
		return cmp.Or(slices.Index(kinds, a.Kind)-slices.Index(kinds, b.Kind), cmp.Compare(a.Since, b.Since),
			strings.Compare(a.Message, b.Message), strings.Compare(a.Remedy, b.Remedy))
	})
	return nil
}

// scan calls f with a snapshot of the store.
func (s *survey) scan(ctx context.Context, f func(*snapshot)) error {
	return s.reader.scheduler.Query(ctx, func(of *projection.Snapshot) error {
		v := &snapshot{Snapshot: of, begins: beginning{of.History().First}, done: ctx.Done()}
		f(v)
		s.rows += v.read

		if v.expired {
			return errSurveyLate()
		}
		return nil
	})
}

// inPortions calls f for each element under the lock of the state. The scheduler runs between portions.
func inPortions[E any](ctx context.Context, rd *Reader, all []E, f func(*present, E)) error {
	for portion := range slices.Chunk(all, surveyPortion) {
		if ctx.Err() != nil {
			return errSurveyLate()
		}

		err := rd.scheduler.Look(func(st *projection.State) {
			p := rd.present(st)
			for _, element := range portion {
				f(p, element)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func errSurveyLate() error {
	return api.Errorf(api.Unavailable, "", "the search for work that needs attention has not ended in time: try again")
}

// costlySurvey is the result of a survey that is worth reusing.
type costlySurvey struct {
	since, overdueAfter string // of the request
	ended               time.Time
	found               []api.Attention
}

// Attention lists all work that is not being done, as run.failures does by default. It checks no access, and the list is read-only.
func (rd *Reader) Attention(ctx context.Context) ([]api.Attention, error) {
	return rd.attention(ctx, api.Failures{}, eventlog.TimeOf(time.Now().Add(-api.FailuresDefault)))
}

func (rd *Reader) attention(ctx context.Context, in api.Failures, since eventlog.Time) ([]api.Attention, error) {
	after, err := overdueAfter(in.OverdueAfter)
	if err != nil {
		return nil, err
	}

	last := rd.lastSurvey.Load()
	same := last != nil && last.since == in.Since && last.overdueAfter == in.OverdueAfter
	if same && !in.Strong && time.Since(last.ended) < surveyReuse {
		return last.found, nil
	}

	now := time.Now()
	s := &survey{reader: rd, now: eventlog.TimeOf(now), overdue: eventlog.TimeOf(now.Add(-after)), since: since, found: []api.Attention{}}
	if err := s.run(ctx); err != nil {
		return nil, err
	}

	if s.rows > surveyCheapRows {
		rd.lastSurvey.Store(&costlySurvey{since: in.Since, overdueAfter: in.OverdueAfter, ended: time.Now(), found: s.found})
	} else if same {
		rd.lastSurvey.Store(nil)
	}
	return s.found, nil
}

// addAttention completes the response of run.failures.
func (rd *Reader) addAttention(ctx context.Context, in api.Failures, limit int, view *api.FailuresView) error {
	all, err := rd.attention(ctx, in, view.Since)
	view.Attention = all[:min(len(all), limit)]
	view.MoreAttention = len(all) - len(view.Attention)
	return err
}

func overdueAfter(text string) (time.Duration, error) {
	if text == "" {
		return api.OverdueAfterDefault, nil
	}

	after, err := eventlog.ParseDuration(text)
	if err != nil || after < 0 {
		return 0, api.Errorf(api.Invalid, "overdue_after", "%.40q is not a duration: write it like 30s, 5m or 2h", text)
	}
	return time.Duration(after), nil
}

// plural writes a number with its noun.
func plural(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func triggerRef(st *projection.State, id string) eventlog.Ref {
	if t := st.Trigger(id); t != nil {
		return eventlog.Ref{ID: id, Name: t.Name}
	}
	return eventlog.Ref{ID: id}
}

func ruleRef(st *projection.State, id string) eventlog.Ref {
	if r := st.Rule(id); r != nil {
		return eventlog.Ref{ID: id, Name: r.Name}
	}
	return eventlog.Ref{ID: id}
}
