package sequence_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// operation is a kind of step. It begins with a cluster that is well.
type operation struct {
	name   string
	weight int // how often it is drawn, compared with the others
	do     func(*operator)
}

var operations = []operation{
	{"add a member", 2, (*operator).add},
	{"remove a member", 2, (*operator).removeAny},
	{"replace a member", 2, (*operator).replaceAny},
	{"replace all members", 1, (*operator).replaceAll},
	{"grow to five", 2, (*operator).growToFive},
	{"shrink to three", 1, (*operator).shrinkToThree},
	{"kill all during a removal", 1, (*operator).interruptRemoval},

	{"restart one", 1, (*operator).restartOne},
	{"restart most", 2, (*operator).restartMost},
	{"restart all", 2, (*operator).restartAll},
	{"upgrade", 2, (*operator).upgrade},

	{"put back an older copy of one", 2, (*operator).putBackOne},
	{"put back older copies of most", 3, (*operator).putBackMost},
	{"damage one", 2, (*operator).damageOne},
	{"damage the events of most", 1, (*operator).damageMost},
	{"lose one directory", 1, (*operator).loseOne},
	{"lose all directories but one", 2, (*operator).loseAllButOne},
	{"restore a backup", 1, (*operator).restoreAny},
}

// TestSequences plays SEQUENCES sequences of SEQUENCE_STEPS steps, with the seeds from SEQUENCE_SEED on. With
// SEQUENCE_UPGRADE=1 it builds a next release. Otherwise an upgrade restarts the nodes with the same program.
// SEQUENCE_ONLY is a regular expression for the names of the operations.
//
// The default is short: most members restart, one loses its directory, and most are put back right after its replacement.
func TestSequences(t *testing.T) {
	setting.Long(t)
	first, steps := setting.Number(t, "SEQUENCE_SEED", uint64(43)), setting.Number(t, "SEQUENCE_STEPS", 3)
	upgrade, next := setting.Number(t, "SEQUENCE_UPGRADE", 0), cluster.Binary(t)
	if upgrade != 0 {
		next = cluster.BuildNextRelease(t)
	}
	only := regexp.MustCompile(os.Getenv("SEQUENCE_ONLY"))
	for n := range setting.Number(t, "SEQUENCES", uint64(1)) {
		seed := first + n
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			o := &operator{t: t, next: next, diary: newDiary(t)}
			defer o.report(fmt.Sprintf("SEQUENCE_SEED=%d SEQUENCE_STEPS=%d SEQUENCE_UPGRADE=%d SEQUENCE_ONLY=%q go test -v ./testing/sequence", seed, steps, upgrade, only))
			o.play(seed, steps, only)
		})
	}
}

func (o *operator) play(seed uint64, steps int, only *regexp.Regexp) {
	o.take(seed, 0, operation{name: "found a cluster", do: func(o *operator) { o.found(o.oneOf(3, 3, 3, 5), "") }})
	draws := rand.New(rand.NewPCG(seed, seed))
	for n := 1; n <= steps; n++ {
		o.save()
		o.write()
		o.take(seed, n, draw(draws, only))
	}
	o.take(seed, steps+1, operation{name: "stop and start all", do: func(o *operator) {
		o.stop(o.members...)
		o.start(o.members...)
	}})
	conn := o.connect(o.members...)
	defer conn.Close()
	cluster.Judge(o.t, conn)
}

// take takes a step, and checks the cluster after it. Each step has its own random numbers, so that the timing of one
// changes the later ones as little as possible.
func (o *operator) take(seed uint64, n int, op operation) {
	o.rand = rand.New(rand.NewPCG(seed, uint64(n)<<32))
	o.diary.beginStep(n, op.name)
	op.do(o)
	o.settle()
	o.write()
	o.checkWrites()
}

func draw(r *rand.Rand, only *regexp.Regexp) operation {
	var lots []operation
	for _, op := range operations {
		if only.MatchString(op.name) {
			lots = append(lots, slices.Repeat([]operation{op}, op.weight)...)
		}
	}
	return lots[r.IntN(len(lots))]
}
