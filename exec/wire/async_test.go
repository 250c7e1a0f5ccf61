package wire_test

import (
	"encoding/json/v2"
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

func TestTheMostAttemptsLeaveRoomInAHeartbeat(t *testing.T) {
	const otherFields = 200 << 10 // mostly progress

	var h wire.Heartbeat
	for n := range wire.HeldAttemptsMax {
		h.Attempts = append(h.Attempts, wire.AttemptStatus{Run: fmt.Sprintf("run_%026d", n), Attempt: 1 + n%1000, State: wire.AttemptRunning})
	}
	h.Pack()

	body, err := json.Marshal(h)
	if err != nil || len(body)+otherFields > wire.RunBytesMax {
		t.Errorf("got %d bytes and the error %v, want room for %d more", len(body), err, otherFields)
	}
}
