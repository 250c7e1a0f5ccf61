package membership

import (
	"maps"
	"slices"
)

// roster has the members of this node's cluster and their addresses, as far as this node knows them.
type roster struct {
	cfg       Config
	fsm       *fsm
	store     *store // it may have a founding that is not committed yet
	stored    State  // the state in the store at this process's start, with uncommitted entries
	addresses addressBook
}

// id returns the id of the cluster to which this node belongs or belonged, or "" if there is none.
func (r *roster) id() string {
	if id := r.fsm.id(); id != "" {
		return id
	}
	return r.store.founding().ID
}

// members returns the members by name. Do not change the map.
func (r *roster) members() map[string]Member {
	// Raft applies its log only when there is a leader, and the election needs the members of that log.
	if r.stored.ID != "" && !r.fsm.hasApplied.Load() {
		return r.stored.Members
	}
	state := r.fsm.State()
	if state.ID != "" {
		return state.Members
	}
	all := make(map[string]Member)
	for _, m := range r.store.founding().Members {
		all[m.Name] = m
	}
	maps.Copy(all, state.Members)
	return all
}

// isMember tells whether m, which belongs to a cluster, is another member of this one.
func (r *roster) isMember(m Member, cluster string) bool {
	known, ok := r.members()[m.Name]
	return ok && cluster == r.id() && m.Name != r.cfg.Name && m.Instance == known.Instance
}

// hear notes where a member is while there is no leader to tell. A node that is no member is ignored.
func (r *roster) hear(m Member, cluster string) {
	if r.isMember(m, cluster) {
		r.noteAddress(m)
	}
}

func (r *roster) noteAddress(m Member) {
	r.addresses.note(m.Name, move{from: r.members()[m.Name].Raft, to: m.Raft})
}

// addressOf returns the present address of a member.
func (r *roster) addressOf(name string) string {
	if name == r.cfg.Name {
		return r.cfg.Self.Raft
	}
	return r.addresses.lookUp(name, r.members()[name].Raft)
}

// otherAddresses returns all addresses at which other members may be. Some may be another
// spelling of this node's own.
func (r *roster) otherAddresses() []string {
	at := slices.Clone(r.cfg.Join)
	for name, m := range r.members() {
		at = append(at, m.Raft, r.addressOf(name))
	}
	slices.Sort(at)
	return slices.DeleteFunc(slices.Compact(at), func(addr string) bool { return addr == "" || addr == r.cfg.Self.Raft })
}
