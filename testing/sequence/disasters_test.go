package sequence_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// copies are copies of the directories of all members, from one moment.
type copies struct {
	number int // counts the saves
	dirs   map[*node]string
}

// backup is a file of belfry backup.
type backup struct {
	file   string
	writes []string // that were owed when it began
}

// save backs the cluster up, and copies the directory of each member.
func (o *operator) save() {
	b := backup{file: filepath.Join(o.t.TempDir(), "belfry.tar"), writes: slices.Clone(o.owed)}
	o.mustRun("backup", b.file)
	o.backups = append(o.backups, b)
	c := copies{number: len(o.backups), dirs: map[*node]string{}}
	for _, n := range o.members {
		c.dirs[n] = o.t.TempDir()
		cluster.CopyRunning(o.t, c.dirs[n], n.Dir)
	}
	o.copies = append(o.copies, c)
}

// putBack replaces the directories of stopped members with copies from one earlier moment.
func (o *operator) putBack(nodes ...*node) {
	complete := slices.DeleteFunc(slices.Clone(o.copies), func(c copies) bool {
		return slices.ContainsFunc(nodes, func(n *node) bool { return c.dirs[n] == "" })
	})
	c := complete[o.rand.IntN(len(complete))]
	o.diary.notef("put back %v from before step %d", nodes, c.number)
	for _, n := range nodes {
		o.removeAll(n.Dir)
		cluster.Copy(o.t, n.Dir, c.dirs[n])
	}
}

func (o *operator) putBackOne() {
	n := o.pick(1)[0]
	down := []*node{n}
	if o.toss() {
		down = o.shuffled(o.members)
	}
	o.end(down...)
	o.putBack(n)
	o.start(down...)
}

// putBackMost starts the newer members before the older ones, or after those had the time to go on alone.
func (o *operator) putBackMost() {
	older := o.pick(o.majority())
	newer := o.others(older...)
	o.end(o.shuffled(o.members)...)
	o.putBack(older...)
	o.oweOnlyWhatIsOn(o.members...)
	o.allowParting(older...)
	if o.toss() {
		o.start(newer...)
		wait.Until(o.t, "the newer members wait for the others", func() bool {
			return !slices.ContainsFunc(newer, func(n *node) bool { return n.Runs() && !strings.Contains(o.look(n).text, "nodes must run") })
		})
		o.start(older...)
		return
	}
	o.start(older...)
	if o.servesSoon(older...) {
		o.write()
	}
	o.start(newer...)
}

// damage is a way to damage the directory of a stopped member.
type damage struct {
	name string
	do   func(*operator, *node)
}

var damages = []damage{
	{"its events have zeros in their middle", (*operator).damageEvents},
	{"its folder nats is gone", func(o *operator, n *node) { o.removeAll(filepath.Join(n.Dir, "nats")) }},
	{"its folder raft is gone", func(o *operator, n *node) { o.removeAll(filepath.Join(n.Dir, "raft")) }},
	{"its raft.db is cut", func(o *operator, n *node) {
		o.edit(filepath.Join(n.Dir, "raft", "raft.db"), func(b []byte) []byte { return b[:10_000] })
	}},
}

func (o *operator) damageOne() {
	n, d := o.pick(1)[0], damages[o.rand.IntN(len(damages))]
	down := []*node{n}
	if o.toss() {
		down = o.shuffled(o.members)
	}
	o.end(down...)
	o.diary.notef("%s: %s", n, d.name)
	d.do(o, n)
	o.start(down...)
}

func (o *operator) damageMost() {
	damaged := o.pick(o.majority())
	o.end(o.shuffled(o.members)...)
	o.diary.notef("damage %v", damaged)
	for _, n := range damaged {
		o.damageEvents(n)
	}
	o.oweOnlyWhatIsOn(o.others(damaged...)...)
	o.start(o.members...)
}

func (o *operator) damageEvents(n *node) {
	for _, file := range o.files(n, eventFiles) {
		o.edit(file, func(b []byte) []byte { clear(b[len(b)/3 : len(b)/2]); return b })
	}
}

// loseOne loses a machine, or only its disk.
func (o *operator) loseOne() { o.lose(o.pick(1)...) }

// loseAllButOne leaves a member that has a copy of the events. With four or six members, one has none.
func (o *operator) loseAllButOne() {
	all := o.shuffled(o.members)
	survivor := all[slices.IndexFunc(all, o.hasEvents)]
	o.lose(o.others(survivor)...)
	o.oweOnlyWhatIsOn(survivor)
	if o.toss() {
		o.kill(survivor)
		o.start(survivor)
	}
}

// lose loses machines for good, or starts them again with empty directories.
func (o *operator) lose(nodes ...*node) {
	if o.toss() {
		o.discard(nodes...)
		o.diary.notef("%v are gone for good", nodes)
		return
	}
	o.kill(nodes...)
	o.diary.notef("%v have lost their directories", nodes)
	for _, n := range nodes {
		o.removeAll(n.Dir)
		n.emptied = true
	}
	o.start(nodes...)
}

// restoreAny founds a new cluster with a new backup, or an older one.
func (o *operator) restoreAny() {
	if o.toss() {
		o.save()
		o.restore(o.backups[len(o.backups)-1])
		return
	}
	o.restore(o.backups[o.rand.IntN(len(o.backups))])
}

func (o *operator) restore(b backup) {
	o.diary.notef("restore %s", b.file)
	o.owed = slices.Clone(b.writes)
	o.found(o.oneOf(3, 3, 5), b.file)
}

func (o *operator) removeAll(path string) {
	if err := os.RemoveAll(path); err != nil {
		o.t.Fatal(err)
	}
}

func (o *operator) edit(file string, change func([]byte) []byte) {
	content, err := os.ReadFile(file)
	if err == nil {
		err = os.WriteFile(file, change(content), 0o600)
	}
	if err != nil {
		o.t.Fatal(err)
	}
}
