package wire

import (
	"strings"
	"testing"
)

func TestTheHeartbeatOfAnApplication(t *testing.T) {
	valid := func() *Heartbeat {
		return &Heartbeat{Name: "x", Incarnation: "i", Slots: 1, Pool: AppPool, App: NewApp("shop", []string{"High.v2"}, []string{"b", "a"})}
	}
	if err := valid().Check(); err != nil {
		t.Error(err)
	}

	for name, spoil := range map[string]func(*Heartbeat){
		"an earlier leader decodes no App": func(h *Heartbeat) { h.App = nil },
		"it names a pool of stored code":   func(h *Heartbeat) { h.Pool = "default" },
		"a pool has a control character":   func(h *Heartbeat) { h.App.Pools[0] = "\x1b" },
		"the tasks are unsorted":           func(h *Heartbeat) { h.App.Tasks[0] = "c" },
		"the tasks are too large":          func(h *Heartbeat) { h.App.Tasks[1] = strings.Repeat("b", appTasksBytesMax) },
	} {
		h := valid()
		spoil(h)
		if h.Check() == nil {
			t.Errorf("%s, and the heartbeat is valid", name)
		}
	}
}
