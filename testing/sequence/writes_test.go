package sequence_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/broker"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// write creates some users. The numbers differ widely, so that of two histories either may be the longer one.
func (o *operator) write() {
	conn := o.connect(o.members...)
	defer conn.Close()
	users, first := client.New(conn, api.Admin).Users(), o.writes
	for range o.oneOf(1, 3, 20) {
		id := fmt.Sprintf("write-%04d", o.writes)
		if _, err := users.Create(wait.Context(o.t), api.UserInput{ID: id, Name: &id}); err != nil {
			o.t.Fatalf("the cluster does not store %s: %v\n%s", id, err, o.lookAtAll())
		}
		o.writes++
		o.owed = append(o.owed, id)
	}
	o.diary.notef("writes %d to %d are acknowledged", first, o.writes-1)
}

// checkWrites checks that each member has all writes that are owed.
func (o *operator) checkWrites() {
	for _, n := range o.members {
		if lost := o.lacks(n, o.owed); len(lost) > 0 {
			o.t.Fatalf("%s lacks the acknowledged %v", n, lost)
		}
	}
	if lost := o.lacks(o.members[0], o.parted); len(lost) > 0 {
		o.t.Fatalf("neither the cluster nor a parted copy that a node has named has the acknowledged %v", lost)
	}
	o.owed, o.parted = append(o.owed, o.parted...), nil
}

// lacks returns those of the writes that a node does not return.
func (o *operator) lacks(n *node, writes []string) (lost []string) {
	conn := o.connect(n)
	defer conn.Close()
	lost = slices.Clone(writes)
	for list := (api.List{Strong: true}); ; {
		page, err := client.New(conn, api.Admin).Users().List(wait.Context(o.t), api.NamedList{List: list})
		if err != nil {
			o.t.Fatalf("%s does not list the users: %v", n, err)
		}
		lost = slices.DeleteFunc(lost, func(id string) bool {
			return slices.ContainsFunc(page.Records, func(u api.User) bool { return u.ID == id })
		})
		if list.Cursor = page.Next; list.Cursor == "" {
			return lost
		}
	}
}

// oweOnlyWhatIsOn gives up the writes that are in none of these directories. The operator has destroyed the other copies.
func (o *operator) oweOnlyWhatIsOn(nodes ...*node) {
	var gone []string
	if o.owed, gone = o.findOnDisk(nodes); len(gone) > 0 {
		o.diary.notef("this throws away %d writes, from %s on", len(gone), gone[0])
	}
}

// allowParting lets the cluster go on without the writes that the older members lack. A parted copy must have them then.
func (o *operator) allowParting(older ...*node) { o.owed, o.parted = o.findOnDisk(older) }

// findOnDisk sorts the writes that are owed by whether the files of any of the nodes have them. After a kill, the
// newest ones may be only in the Raft log of the stream.
func (o *operator) findOnDisk(nodes []*node) (found, missing []string) {
	var stored strings.Builder
	for _, n := range nodes {
		for _, file := range append(o.eventFiles(n.Dir), o.glob(n.Dir, "nats/jetstream/*/_js_/*/msgs/*.blk")...) {
			content, err := os.ReadFile(file)
			if err != nil {
				o.t.Fatal(err)
			}
			stored.Write(content)
		}
	}
	for _, id := range o.owed {
		if strings.Contains(stored.String(), id) {
			found = append(found, id)
		} else {
			missing = append(missing, id)
		}
	}
	if len(found) == 0 && slices.ContainsFunc(nodes, func(n *node) bool { return len(o.eventFiles(n.Dir)) > 0 }) {
		o.t.Fatalf("the files of %v show no write: has their format changed?", nodes)
	}
	return found, missing
}

// eventFiles returns the files with the events in a member's directory. Members do not compress them.
func (o *operator) eventFiles(dir string) []string {
	return o.glob(broker.StreamDir(filepath.Join(dir, "nats"), cluster.Stream), "msgs/*.blk")
}

func (o *operator) glob(dir, pattern string) []string {
	files, err := filepath.Glob(filepath.Join(dir, pattern))
	if err != nil {
		o.t.Fatal(err)
	}
	return files
}
