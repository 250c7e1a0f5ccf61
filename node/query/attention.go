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
	// surveyRowsMax is how many rows a survey reads of one index, so that its cost does not grow with the backlog.
	surveyRowsMax = 2_000_000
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
	// incomplete says that some work was not examined: a source has taken samples, or has run out of rows or of time.
	incomplete bool
	// hung has the oldest open attempt of each capacity whose attempts all seem hung.
	hung map[capacity]openAttempt
	// usual has the durations of the functions and automations whose runs keep other work waiting.
	usual map[string]durations
	// afterRestore caches recoveryRemedy.
	afterRestore string
}

// run asks all sources. A new kind of entry needs a source here, and its name in api.AttentionKinds.
func (s *survey) run(ctx context.Context) error {
	for _, source := range []func(context.Context) error{s.findHung, s.findOverdue, s.findExpired, s.findTriggers, s.findMissing, s.findStranded, s.findUnreadableSecrets, s.findOutboxes} {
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

func (s *survey) findOutboxes(context.Context) error {
	return s.reader.scheduler.Look(func(*projection.State) {
		s.found = append(s.found, s.reader.scheduler.Live().OutboxAttention()...)
	})
}

// timeShare gives one part of a survey a third of the remaining time. The rest is for the later parts and the response.
func timeShare(ctx context.Context) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Until(deadline)/3)
}

// scan calls f with a snapshot of the store.
func (s *survey) scan(ctx context.Context, f func(*snapshot)) error {
	return s.reader.scheduler.Query(ctx, func(of *projection.Snapshot) error {
		share, cancel := timeShare(ctx)
		defer cancel()

		v := &snapshot{Snapshot: of, begins: beginning{of.History().First}, done: share.Done(), readMax: surveyRowsMax}
		v.works = lazyWorks(share, of, s.reader.scheduler.Zone)
		f(v)

		s.rows += v.read
		s.incomplete = s.incomplete || v.expired
		return nil
	})
}

// inPortions calls f for each element under the lock of the state, until its time is over. The scheduler runs between portions.
func inPortions[E any](ctx context.Context, s *survey, all []E, f func(*present, E)) error {
	share, cancel := timeShare(ctx)
	defer cancel()

	for portion := range slices.Chunk(all, surveyPortion) {
		if share.Err() != nil {
			s.incomplete = true
			break
		}

		err := s.reader.scheduler.Look(func(st *projection.State) {
			p := s.reader.present(st)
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

// costlySurvey is the result of a survey that is worth reusing.
type costlySurvey struct {
	since, overdueAfter string // of the request
	ended               time.Time
	survey              *survey
}

// Attention lists all work that is not being done, as run.failures does by default. It checks no access, and the list is read-only.
// incomplete is as in api.FailuresView.
func (rd *Reader) Attention(ctx context.Context) (entries []api.Attention, incomplete bool, err error) {
	s, err := rd.attention(ctx, api.Failures{}, eventlog.TimeOf(time.Now().Add(-api.FailuresDefault)))
	if err != nil {
		return nil, false, err
	}
	return s.found, s.incomplete, nil
}

func (rd *Reader) attention(ctx context.Context, in api.Failures, since eventlog.Time) (*survey, error) {
	after, err := overdueAfter(in.OverdueAfter)
	if err != nil {
		return nil, err
	}

	last := rd.lastSurvey.Load()
	same := last != nil && last.since == in.Since && last.overdueAfter == in.OverdueAfter
	if same && !in.Strong && time.Since(last.ended) < surveyReuse {
		return last.survey, nil
	}

	now := time.Now()
	s := &survey{reader: rd, now: eventlog.TimeOf(now), overdue: eventlog.TimeOf(now.Add(-after)), since: since, found: []api.Attention{}, usual: map[string]durations{}}
	if err := s.run(ctx); err != nil {
		return nil, err
	}

	if s.rows > surveyCheapRows {
		rd.lastSurvey.Store(&costlySurvey{since: in.Since, overdueAfter: in.OverdueAfter, ended: time.Now(), survey: s})
	} else if same {
		rd.lastSurvey.Store(nil)
	}
	return s, nil
}

// addAttention completes the response of run.failures.
func (rd *Reader) addAttention(ctx context.Context, by Caller, in api.Failures, limit int, view *api.FailuresView) error {
	s, err := rd.attention(ctx, in, view.Since)
	if err != nil {
		return err
	}

	found, err := rd.AttentionInProject(by, s.found) // all projects share the survey
	if err != nil {
		return err
	}

	view.Attention = found[:min(len(found), limit)]
	view.MoreAttention = len(found) - len(view.Attention)
	view.AttentionIncomplete = s.incomplete
	return nil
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
