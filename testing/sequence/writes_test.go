package sequence_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// The files in a member's directory that have its events. Members do not compress small ones.
const (
	eventFiles   = "nats/jetstream/BELFRY/streams/" + cluster.Stream + "/msgs/*.blk"
	raftLogFiles = "nats/jetstream/SYS/_js_/*/msgs/*.blk"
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
func (o *operator) allowParting(older ...*node) {
	o.owed, o.parted = o.findOnDisk(older)
	// After a kill, the last write may be only at the end of the newer Raft logs. Then only the files that the
	// operator has replaced could show that most members had it.
	if last := len(o.parted) - 1; last >= 0 && !strings.Contains(o.read(o.others(older...), eventFiles), o.parted[last]) {
		o.diary.notef("this throws away %s", o.parted[last])
		o.parted = o.parted[:last]
	}
}

// findOnDisk sorts the writes that are owed by whether the files of any of the nodes have them. After a kill, the
// newest ones may be only in the Raft log of the stream.
func (o *operator) findOnDisk(nodes []*node) (found, missing []string) {
	stored := o.read(nodes, eventFiles) + o.read(nodes, raftLogFiles)
	for _, id := range o.owed {
		if strings.Contains(stored, id) {
			found = append(found, id)
		} else {
			missing = append(missing, id)
		}
	}
	if len(found) == 0 && slices.ContainsFunc(nodes, o.hasEvents) {
		o.t.Fatalf("the files of %v show no write: has their format changed?", nodes)
	}
	return found, missing
}

func (o *operator) hasEvents(n *node) bool { return len(o.files(n, eventFiles)) > 0 }

// read returns the content of all files of some nodes that match a pattern.
func (o *operator) read(nodes []*node, pattern string) string {
	var all strings.Builder
	for _, n := range nodes {
		for _, file := range o.files(n, pattern) {
			content, err := os.ReadFile(file)
			if err != nil {
				o.t.Fatal(err)
			}
			all.Write(content)
		}
	}
	return all.String()
}

func (o *operator) files(n *node, pattern string) []string {
	files, err := filepath.Glob(filepath.Join(n.Dir, pattern))
	if err != nil {
		o.t.Fatal(err)
	}
	return files
}
