package effects_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

const changesPerSeed = 2

// TestApplicationDeploys deploys changes of a shop's tasks in random order, under steady work and beside another service.
func TestApplicationDeploys(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	first := setting.Number[uint64](t, "EFFECTS_SEED", 1)
	seeds := setting.Number[uint64](t, "EFFECTS_SEEDS", 1)

	for seed := first; seed < first+seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			r := newRollout(t, seed)
			defer r.explain(seed)
			r.startServices()

			for _, change := range r.drawChanges(seed) {
				before := r.shop.live
				r.deploy(before.next(r.rand, change))

				if change == brokenImport || r.rand.IntN(3) == 0 {
					r.deploy(r.shop.live.rollbackTo(before))
				}
			}

			r.finish(r.jobs)
			r.checkSchedules()
			r.checkJournal()
			r.node.checkLog()
			r.node.paste("belfry audit verify")
			t.Logf("%d deploys, %d jobs", r.shop.live.Number, len(r.jobs))
		})
	}
}

// rollout plays a team that deploys its shop. The other service, crm, never changes.
type rollout struct {
	t    *testing.T
	node *node
	rand *rand.Rand

	shop, crm *appService
	change    string // of the latest deploy
	jobs      []*appJob
	findings  map[string]int // by rule and change
}

func newRollout(t *testing.T, seed uint64) *rollout {
	n := startNode(t, "--no-exec")
	random := rand.New(rand.NewPCG(seed, 0))

	return &rollout{
		t: t, node: n, rand: random, change: "setup", findings: map[string]int{},
		shop: &appService{node: n, live: firstShop(), usesLink: seed%3 == 1},
		crm:  &appService{node: n, live: appRelease{Service: "crm", Tasks: []appTask{{Name: "mail"}}}},
	}
}

func (r *rollout) startServices() {
	r.crm.register()
	r.crm.addExecutor()

	r.shop.register()
	r.shop.addExecutor()
	r.shop.addExecutor()

	for _, e := range slices.Concat(r.crm.executors, r.shop.executors) {
		r.node.must(e.process.Ready())
	}

	r.work(r.shop.live.forms())
	r.settle(r.jobs)
}

// drawChanges gives seed 1 each kind of change, because CI plays only that seed.
func (r *rollout) drawChanges(seed uint64) (changes []string) {
	all := appChanges()
	if only := os.Getenv("EFFECTS_CHANGE"); only != "" {
		if !slices.Contains(all, only) {
			r.t.Fatalf("EFFECTS_CHANGE=%s is unknown: use one of %v", only, all)
		}
		return []string{only}
	}

	if seed == 1 {
		return all
	}

	for range changesPerSeed {
		changes = append(changes, all[r.rand.IntN(len(all))])
	}
	return changes
}

// deploy makes three moves in random order: it applies the release, and gives it to each executor.
//
// Senders use a new form after the first move. They use a removed form until the last old executor is about to go.
func (r *rollout) deploy(target appRelease) {
	r.change = target.change
	added := formsWithout(target.forms(), r.shop.live.forms())
	removed := formsWithout(r.shop.live.forms(), target.forms())
	sendable := r.shop.live.forms()
	oldExecutors := len(r.shop.executors)

	for _, place := range r.rand.Perm(len(r.shop.executors) + 1) {
		if place < len(r.shop.executors) {
			oldExecutors--
		}
		if oldExecutors == 0 {
			r.finish(r.jobsOf(removed))
			sendable = formsWithout(sendable, removed)
			removed = nil
		}

		r.move(place, target, sendable)
		r.awaitQueue()

		sendable = slices.Concat(target.forms(), removed)
		r.sendAll(slices.Concat(added, removed, added, removed)) // twice, to meet both executors
		r.work(sendable)
	}

	r.shop.live = target
	r.work(sendable)
	r.settle(r.jobs)
}

// move updates the executor at a place, or applies if the place is behind the executors. Senders continue meanwhile.
func (r *rollout) move(place int, target appRelease, sendable []callForm) {
	restarts := r.rand.IntN(2) == 0
	if target.IsBroken && place > 0 {
		restarts = false // one executor must stay
	}

	stop := r.keepSending(sendable)
	defer stop()

	var err error
	switch {
	case place == len(r.shop.executors):
		r.announce(target, "apply")
		err = r.shop.apply(target)
	case restarts || !r.shop.executors[place].process.Runs():
		r.announce(target, "restart "+r.shop.executors[place].name)
		err = r.shop.restart(r.shop.executors[place], target)
	default:
		r.announce(target, "reload "+r.shop.executors[place].name)
		err = r.shop.reload(r.shop.executors[place], target)
	}

	switch {
	case err == nil && target.IsBroken:
		r.t.Errorf("[%s] %s: the move reports success", ruleNewCode, r.change)
	case err != nil && !target.IsBroken:
		r.t.Fatalf("[%s] %s: %v", ruleNewCode, r.change, err)
	}
}

func (r *rollout) announce(target appRelease, move string) {
	r.t.Logf("release %d, %s: %s", target.Number, target.change, move)
}

func (r *rollout) finding(rule, change, text string) {
	const shownMax = 2

	heading := fmt.Sprintf("[%s] %s", rule, change)
	r.findings[heading]++
	if r.findings[heading] <= shownMax {
		r.t.Errorf("%s: %s", heading, text)
	}
}

// explain saves the output of all programs, the journal and the events of a seed with findings.
func (r *rollout) explain(seed uint64) {
	if !r.t.Failed() {
		return
	}

	file, err := os.CreateTemp("", fmt.Sprintf("belfry-applications-%d-*.txt", seed))
	r.node.must(err)
	defer file.Close()
	r.t.Logf("findings: %v", r.findings)
	r.t.Logf("%s has the journal; play it again with: make app-deploys EFFECTS_SEED=%d EFFECTS_SEEDS=1", file.Name(), seed)

	for _, s := range []*appService{r.crm, r.shop} {
		fmt.Fprint(file, s.output.String())
		for _, e := range s.executors {
			fmt.Fprintf(file, "log of %s:\n%s\n", e.name, e.process.Stderr())
		}
	}

	events, _, _ := r.node.process.Belfry("audit", "events", "--all", "-o", "json")
	fmt.Fprintf(file, "log of the node:\n%s\n%s\n%s", r.node.process.Stderr(), strings.Join(r.node.notes(), "\n"), events)
}
