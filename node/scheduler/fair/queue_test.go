package fair_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/scheduler/fair"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

// model makes random changes, and finds by a search of all jobs what the queue must say.
type model struct {
	*world
	random *rand.Rand
	open   []string // ids of the jobs that have not ended
	made   int
}

func (m *model) jobs(status projection.Status) (jobs []*projection.Job) {
	for _, id := range m.open {
		if job := m.state.Job(id); job.Status == status && job.Live.Due <= m.now {
			jobs = append(jobs, job)
		}
	}
	return jobs
}

// place is the owner of a job's gate, and its group.
func (m *model) place(job *projection.Job) (owner, group string) {
	if l := m.state.LimitOf(job.Target); l != nil {
		return l.ID, m.state.GroupOf(l, job.ID)
	}
	return job.Target, ""
}

func (m *model) running(job *projection.Job) (all, inGroup, inPool int) {
	owner, group := m.place(job)
	for _, other := range m.jobs(projection.Processing) {
		if o, g := m.place(other); o == owner {
			if all++; g == group {
				inGroup++
			}
			if m.state.FunctionOf(other).Pool == m.state.FunctionOf(job).Pool {
				inPool++
			}
		}
	}
	return all, inGroup, inPool
}

func (m *model) mayStart(job *projection.Job) bool {
	owner, group := m.place(job)
	all, inGroup, _ := m.running(job)
	open := func(g projection.Gate, running int) bool {
		return g.Opens() <= m.now && (g.Concurrency == 0 || running < g.Concurrency)
	}
	l := m.state.Limit(owner)
	return open(m.state.Gate(owner, nil, m.now), all) && (l == nil || l.GroupBy == "" || open(m.state.Gate(owner, &group, m.now), inGroup))
}

// check compares the first run of a pool with all that may start.
func (m *model) check(pool string, first fair.Choice, any bool) error {
	ready := slices.DeleteFunc(m.jobs(projection.Queued), func(job *projection.Job) bool { return m.state.FunctionOf(job).Pool != pool || !m.mayStart(job) })
	if got := len(slices.Collect(m.queue.Ready(pool))); got != len(ready) || any != (len(ready) > 0) {
		return fmt.Errorf("the queue has %d runs that may start and a first one (%t), want %d", got, any, len(ready))
	}
	if err := m.checkCount(); err != nil || !any {
		return err
	}
	chosen := m.state.Job(first.ID)
	_, group := m.place(chosen)
	if !slices.Contains(ready, chosen) || first.Group != group {
		return fmt.Errorf("%s may not start in the group %q", first.ID, first.Group)
	}
	_, _, running := m.running(chosen)
	for _, job := range ready {
		_, g := m.place(job)
		_, _, others := m.running(job)
		older := job.Target == chosen.Target && g == group && job.RunDateTime < chosen.RunDateTime
		if job.Live.Priority > chosen.Live.Priority || job.Live.Priority == chosen.Live.Priority && (older || others < running) {
			return fmt.Errorf("%s starts before %s", chosen.ID, job.ID)
		}
	}
	return nil
}

// checkCount compares CountReady with a visit to each run.
func (m *model) checkCount() error {
	times := []eventlog.Time{}
	for pool := range m.queue.Pools() {
		for due := range m.queue.Ready(pool) {
			times = append(times, due.At)
		}
	}

	if count, oldest := m.queue.CountReady(); count != len(times) || count > 0 && oldest != slices.Min(times) {
		return fmt.Errorf("%d runs are ready since %d, want those of %d", count, oldest, times)
	}
	return nil
}

func oneOf[T any](m *model, values ...T) T { return values[m.random.IntN(len(values))] }

func (m *model) changeLimit() {
	group := oneOf(m, nil, new("a"), new("b"))
	switch n := m.random.IntN(8); {
	case m.state.Limit("lim_1") == nil:
		m.fold(eventlog.EntityLimit, "lim_1", &eventlog.LimitCreated{Spec: eventlog.LimitSpec{Functions: []eventlog.Ref{{ID: "fun_0"}, {ID: "fun_1"}, {ID: "fun_2"}}, GroupBy: "data.g"}})
	case n == 0:
		m.fold(eventlog.EntityLimit, "lim_1", oneOf[eventlog.Payload](m, &eventlog.Deleted{}, &eventlog.LimitResumed{Group: group}))
	case n == 1:
		m.fold(eventlog.EntityLimit, "lim_1", &eventlog.LimitPaused{Group: group, Until: m.now + 500})
	default:
		m.fold(eventlog.EntityLimit, "lim_1", &eventlog.Updated{Changes: []byte(oneOf(m,
			`{"concurrency":3}`, `{"concurrency":null}`, `{"rate":"20/1s"}`, `{"rate":null}`, `{"group_by":"data.g","group_concurrency":1}`, `{"group_by":"data.g","group_rate":"5/1s"}`,
			`{"group_by":null,"group_concurrency":null,"group_rate":null}`, `{"functions":[{"id":"fun_0"},{"id":"fun_3"}]}`,
		))})
	}
}

func (m *model) change() {
	running, queued := m.jobs(projection.Processing), m.jobs(projection.Queued)
	switch n := m.random.IntN(20); {
	case n < 6:
		m.made++
		m.open = append(m.open, fmt.Sprintf("sci_%05d", m.made))
		m.addItem(m.open[len(m.open)-1], function(m.random.IntN(5)), oneOf(m, "a", "b", "c"), oneOf(m, 0, 0, 0, 1))
	case n < 10 && len(running) > 0:
		job := oneOf(m, running...)
		owner, group := m.place(job)
		snoozed := &eventlog.Snoozed{Until: m.now + 100, Holds: owner, Group: oneOf(m, nil, &group)}
		m.fold(eventlog.EntityItem, job.ID, oneOf[eventlog.Payload](m, &eventlog.Completed{}, &eventlog.Completed{}, &eventlog.Interrupted{}, snoozed))
	case n < 12 && len(queued) > 0:
		m.fold(eventlog.EntityItem, oneOf(m, queued...).ID, oneOf[eventlog.Payload](m, &eventlog.Canceled{}, &eventlog.Updated{Changes: []byte(`{"data":{"g":"b"}}`)}))
	case n < 14:
		m.changeLimit()
	case n == 14:
		m.fold(eventlog.EntityFunction, function(m.random.IntN(5)), &eventlog.Updated{Changes: []byte(`{"pool":"` + oneOf(m, "p", "q") + `"}`)})
	case n == 15 && m.random.IntN(4) == 0: // another leader
		m.queue.Clear()
		m.queue.TakeOver(m.now)
	default:
		m.now += eventlog.Time(m.random.IntN(100))
	}
	m.open = slices.DeleteFunc(m.open, func(id string) bool { return m.state.Job(id).Status.Final() })
}

func TestTheQueueAgreesWithASearchOfAllJobs(t *testing.T) {
	setting.Long(t)
	for seed := range uint64(40) {
		m := &model{world: newWorld("p", "p", "q", "p", "p"), random: rand.New(rand.NewPCG(seed, 0))}
		for step := range 300 {
			m.change()
			m.takeDue()
			for _, pool := range []string{"p", "q"} {
				first, any := m.queue.First(pool)
				if err := m.check(pool, first, any); err != nil {
					t.Fatalf("seed %d, step %d, pool %s: %v", seed, step, pool, err)
				}
				switch n := m.random.IntN(10); {
				case any && n < 2:
					m.start(first)
				case any && n == 2:
					m.queue.SetAside(first)
					m.queue.Restore()
				}
			}
		}
	}
}

// The functions of a group with a bound take turns, also if one of them has many runs in other groups.
func TestFunctionsShareABoundedGroup(t *testing.T) {
	w := newWorld("p", "p")
	w.fold(eventlog.EntityLimit, "lim_1", &eventlog.LimitCreated{Spec: eventlog.LimitSpec{
		Functions: []eventlog.Ref{{ID: "fun_0"}, {ID: "fun_1"}}, GroupBy: "data.g", GroupConcurrency: new(1),
	}})
	w.addItem("sci_elsewhere", "fun_0", "b", 0)
	w.takeDue()
	first, _ := w.queue.First("p")
	w.start(first)
	for n := range 10 {
		w.addItem(fmt.Sprint("sci_", n), function(n%2), "a", 0)
	}
	w.takeDue()
	started := map[string]int{}
	for range 6 {
		first, _ := w.queue.First("p")
		started[first.Target]++
		w.start(first)
		w.fold(eventlog.EntityItem, first.ID, &eventlog.Completed{})
	}
	if started["fun_0"] != 3 {
		t.Errorf("the functions started %v runs, want three each", started)
	}
}

// Under a rate, "fewest running" would give no start to a function whose runs are long.
func TestFunctionsTakeTurnsUnderARate(t *testing.T) {
	w := newWorld("p", "p")
	w.fold(eventlog.EntityLimit, "lim_1", &eventlog.LimitCreated{Spec: eventlog.LimitSpec{Functions: []eventlog.Ref{{ID: "fun_0"}, {ID: "fun_1"}}, Rate: "1/1s"}})
	for n := range 20 {
		w.addItem(fmt.Sprint("sci_", n), function(n%2), "", 0)
	}
	long := 0
	for range 10 {
		w.takeDue()
		first, _ := w.queue.First("p")
		if w.start(first); first.Target == "fun_0" {
			long++
		} else {
			w.fold(eventlog.EntityItem, first.ID, &eventlog.Completed{})
		}
		w.now += 2000
	}
	if long != 5 {
		t.Errorf("the function with long runs got %d of 10 starts, want 5", long)
	}
}
