package broker

import "testing"

// peerID returns the id that the server derives from its name.
func TestPeerID(t *testing.T) {
	b, err := Start(t.Context(), Config{Name: "n1", DontListen: true, StoreDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer b.Stop()
	if id := peerID("n1"); id != serverOf(b.server).Node() {
		t.Errorf("got %s, want %s", id, serverOf(b.server).Node())
	}
}
