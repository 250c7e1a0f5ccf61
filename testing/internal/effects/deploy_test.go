package effects_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// The promises that a finding of TestDeploys names.
const (
	ruleLimits    = "no limit is exceeded"
	ruleDelivered = "each effect happens once"
	ruleAtomic    = "a deploy has no state in between"
	ruleLive      = "an apply gets its release live"
)

// TestDeploys applies random releases and rollbacks while backlogs drain and webhooks arrive. It kills some of the applies.
func TestDeploys(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	seed := setting.Number[uint64](t, "EFFECTS_SEED", 1)
	count := setting.Number(t, "EFFECTS_DEPLOYS", 20)

	d := newDeployer(t, seed)
	defer d.explain(seed, count)
	d.deploy(d.releases[0], 1)
	vendors := startVendors(d.node)

	for range count {
		d.addWork()
		d.pauseOrResume()
		if d.rand.IntN(4) == 0 {
			d.lull(vendors)
		}
		d.deployNext()
	}

	acknowledged := vendors.stop()
	d.drain()
	d.checkStarts()
	d.checkEffects(acknowledged)
	d.node.checkLog()
	d.node.paste("belfry audit verify")
	t.Logf("seed %d: %d deploys, %d acknowledged events, %v", seed, count, len(acknowledged), d.counts)
}

// deployer plays a team that deploys a project.
type deployer struct {
	t       *testing.T
	node    *node
	rand    *rand.Rand
	envFile string
	epoch   int // counts the starts of the node

	releases []*release
	live     *release
	stages   []stage
	paused   bool           // a rule may be paused
	took     time.Duration  // the last apply
	counts   map[string]int // of what the seed has exercised
}

// stage is the state after an apply.
type stage struct {
	release *release              // that was applied, perhaps in part
	limitOf map[string]definition // by function
	claimed map[string]bool       // the runs that executors had then; nil unless the apply has succeeded
	output  string
}

func newDeployer(t *testing.T, seed uint64) *deployer {
	d := &deployer{
		t: t, rand: rand.New(rand.NewPCG(seed, 0)), envFile: filepath.Join(t.TempDir(), "env"),
		releases: []*release{firstRelease()}, counts: map[string]int{},
	}
	d.nextEpoch()
	d.node = startNode(t, "--env-file", d.envFile, "--slots", "12") // more than all limits together allow
	return d
}

func (d *deployer) nextEpoch() {
	d.epoch++
	if err := os.WriteFile(d.envFile, fmt.Appendf(nil, "EPOCH=%d\n", d.epoch), 0o600); err != nil {
		d.t.Fatal(err)
	}
}

func (d *deployer) finding(rule, format string, args ...any) {
	const shownMax = 5

	d.t.Helper()
	d.counts[rule]++
	if d.counts[rule] <= shownMax {
		d.t.Errorf("[%s] %s", rule, fmt.Sprintf(format, args...))
	}
}

// deployNext draws a new release or a rollback, and what happens to its apply.
func (d *deployer) deployNext() {
	var target *release
	if d.rand.IntN(3) == 0 {
		target = d.releases[max(0, len(d.releases)-2-d.rand.IntN(4))]
		d.counts["rollbacks"]++
	} else {
		target = d.live.next(d.rand, len(d.releases))
		d.releases = append(d.releases, target)
	}

	switch d.rand.IntN(20) {
	case 0, 1, 2, 3:
		d.interrupt(target, d.killApply)
		d.deploy(target, 2) // the last request of the killed apply may cause a conflict
	case 4:
		d.interrupt(target, d.killNode)
		d.deploy(target, 1)
	case 5:
		d.interrupt(target, d.killNode)
		d.deploy(d.live, 1)
	default:
		d.deploy(target, 1)
	}
}

// apply runs the command, and adds a stage. It returns the definitions that the node then has.
func (d *deployer) apply(target *release, meanwhile func(*os.Process), flags ...string) (stored []definition, err error) {
	var output strings.Builder
	cmd := exec.CommandContext(wait.Context(d.t), d.node.process.Program, "apply", target.checkOut(d.node), "--prune")
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = d.node.shellEnv()
	cmd.Stdout = &output
	cmd.Stderr = &output

	d.note("apply", len(d.stages))
	began := time.Now()
	d.node.must(cmd.Start())
	meanwhile(cmd.Process)
	err = cmd.Wait()
	d.took = time.Since(began)
	if err != nil {
		err = fmt.Errorf("apply %d, of release %d: %w:\n%s", len(d.stages), target.number, err, &output)
	}

	stored = d.node.definitions()
	s := stage{release: target, limitOf: map[string]definition{}, output: output.String()}
	for _, limit := range stored {
		for _, f := range limit.Functions {
			s.limitOf[f.Name] = limit
		}
	}
	d.stages = append(d.stages, s)
	return stored, err
}

// deploy applies a release, which must be live after some attempts.
func (d *deployer) deploy(target *release, attempts int) {
	stored, err := d.apply(target, func(*os.Process) {})
	if err != nil && d.paused && strings.Contains(err.Error(), "was paused manually and is no longer in the files") {
		d.counts["replaced paused rules"]++ // apply needs consent, since the successor is active
		stored, err = d.apply(target, func(*os.Process) {}, "--overwrite")
	}

	switch {
	case err != nil && attempts > 1:
		d.deploy(target, attempts-1)
		return
	case err != nil && d.live == nil:
		d.t.Fatal(err)
	case err != nil:
		d.finding(ruleLive, "%v", err)
		return
	}

	d.live = target
	last := len(d.stages) - 1
	d.stages[last].claimed = map[string]bool{}
	for _, run := range ask[api.Page[api.Run]](d.node, "run.list", fields{"status": "Processing", "limit": 1000}).Records {
		d.stages[last].claimed[run.ID] = true
	}
	d.note("live", last)

	if lines := target.difference(stored); len(lines) > 0 {
		d.finding(ruleLive, "after apply %d, the node differs from release %d: %q", last, target.number, lines)
	}
	probe := d.node.awaitEnd(d.node.item("probe", nil))
	if string(probe.Result) != strconv.Itoa(target.number) {
		d.finding(ruleLive, "after apply %d, of release %d, the code returns %s (%v)", last, target.number, probe.Result, probe.Error)
	}
}

// interrupt calls kill at a random moment of an apply. The moments lean towards its end, where it writes.
func (d *deployer) interrupt(target *release, kill func(*os.Process)) {
	delay := time.Duration((0.4 + 0.7*d.rand.Float64()) * float64(d.took))
	stored, err := d.apply(target, func(apply *os.Process) {
		time.Sleep(delay)
		kill(apply)
	})

	fromOld := d.live.difference(stored)
	fromNew := target.difference(stored)
	switch {
	case len(fromNew) == 0:
		d.counts["new after a kill"]++
	case len(fromOld) == 0 && err != nil:
		d.counts["old after a kill"]++
	default:
		d.finding(ruleAtomic, "after apply %d, the node differs from the old release by %q, and from the new one by %q", len(d.stages)-1, fromOld, fromNew)
	}
}

func (d *deployer) killApply(apply *os.Process) {
	apply.Kill()
	d.counts["killed applies"]++
}

// killNode restarts the node at once, so that the apply may reconnect and continue.
func (d *deployer) killNode(*os.Process) {
	d.node.process.Kill()
	d.counts["killed nodes"]++
	d.node.checkLog()

	d.nextEpoch()
	d.node.process.Start()
	d.node.client = d.node.process.Client(api.Admin)
}

// explain saves the output of the applies, the journal and the events of a seed with findings.
func (d *deployer) explain(seed uint64, count int) {
	if !d.t.Failed() {
		return
	}

	file, err := os.CreateTemp("", fmt.Sprintf("belfry-deploys-%d-*.txt", seed))
	d.node.must(err)
	defer file.Close()
	d.t.Logf("%s has the journal; play it again with EFFECTS_SEED=%d EFFECTS_DEPLOYS=%d", file.Name(), seed, count)

	for n, s := range d.stages {
		fmt.Fprintf(file, "apply %d, of release %d:\n%s\n", n, s.release.number, s.output)
	}
	events, _, _ := d.node.process.Belfry("audit", "events", "--all", "-o", "json")
	fmt.Fprintf(file, "%s\n%s", strings.Join(d.node.notes(), "\n"), events)
}
