package membership

import "sync"

// addressBook has the addresses at which members were heard, until the cluster has agreed on them.
//
// All members may come back under new addresses at once, and without a leader they cannot agree on these. So Raft sends
// to a member's name, and each node looks up the address.
type addressBook struct {
	mu    sync.Mutex
	heard map[string]move // by name
}

// move is valid as long as from is the agreed address.
type move struct{ from, to string }

func (b *addressBook) note(name string, m move) {
	b.mu.Lock()
	defer b.mu.Unlock()
	put(&b.heard, name, m)
}

// lookUp returns the present address of a member whose agreed one is given.
func (b *addressBook) lookUp(name, agreed string) string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if heard, ok := b.heard[name]; ok && heard.from == agreed {
		return heard.to
	}
	return agreed
}
