package membership

import (
	"fmt"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/cluster/generation"
)

// noteLost notes whether so many members have lost their data directories that the others can elect
// no leader. Nodes with the names of those members answer, but have other directories.
func (r *registration) noteLost(replies []reply) {
	members := r.roster.members()
	var lost []string
	voters, why := r.raft.voters(), ""
	for _, name := range voters {
		hasOtherDirectory := func(a reply) bool {
			isSelf := a.Self.Name == name || generation.Replaces(name, a.Self.Name) && members[a.Self.Name].Name == ""
			return a.err == nil && isSelf && a.Self.Instance != members[name].Instance
		}
		if slices.ContainsFunc(replies, hasOtherDirectory) {
			lost = append(lost, name)
		}
	}
	if len(lost) > 0 && len(voters)-len(lost) <= len(voters)/2 {
		why = fmt.Sprintf("too many nodes (%s) run on empty or other data directories, so the cluster cannot continue: if they were restored as a new cluster, stop this outdated node; otherwise start them on their own directories; %s", strings.Join(lost, ", "), r.cfg.rescue())
	}
	r.lost.Store(&why)
}

// Rescue says what to do if most members cannot be started again. It follows the advice to start them.
func (c *Cluster) Rescue() string { return c.cfg.rescue() }

// rescue names no member: one with newer events may be unknown to this node, if its directory is an older copy.
func (c Config) rescue() string {
	if c.Self.Cluster == "" { // an external NATS has the events
		return `only if those are lost: stop all nodes; found a new cluster on empty directories with "belfry node --adopt"`
	}
	return `only if those are lost: stop all nodes; run "belfry backup FILE --data DIR" on each that is left; found a new cluster on empty directories with "belfry node --restore FILE", with the file that has the highest sequence`
}

// RescueFrom says how to found a new cluster with the events of a member.
func RescueFrom(name string) string {
	return fmt.Sprintf(`stop all nodes, %[1]s last; run "belfry backup FILE --data DIR" on %[1]s; found a new cluster on empty directories with "belfry node --restore FILE"`, name)
}

// whyLost is Cluster.Lost.
func (r *registration) whyLost() string {
	if leader, _ := r.raft.leader(); leader != "" {
		return ""
	}
	if why := r.lost.Load(); why != nil {
		return *why
	}
	return ""
}

// Lost says what to do if too many members have lost their data directories, otherwise "".
func (c *Cluster) Lost() string { return c.registration.whyLost() }
