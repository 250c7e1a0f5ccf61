package python

import (
	"encoding/json/v2"
	"io"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// loopRequest is a message to a loopWorker about the run with the number Of. See shim/belfry_shim/loop/channel.py.
type loopRequest struct {
	Of uint64 `json:"of"`

	Run      *wire.Own     `json:"run,omitzero"`
	Spec     *wire.RunSpec `json:"spec,omitzero"` // see request
	Deadline time.Time     `json:"deadline,omitzero"`

	Stop        string `json:"stop,omitzero"` // "timeout" or "cancel"
	KillAfterMS int64  `json:"kill_after_ms,omitzero"`

	Question  uint64               `json:"question,omitzero"`
	Scheduled *wire.CallbackResult `json:"scheduled,omitzero"`
}

// loopResponse is a message of a loopWorker. Retired asks for no further runs, and Warm means nothing.
type loopResponse struct {
	response

	Of       uint64 `json:"of"`       // 0: of no run
	Question uint64 `json:"question"` // with Schedule or File
	Blocked  string `json:"blocked"`  // the stack of code that holds the event loop
	Alive    bool   `json:"alive"`    // a heartbeat
	Kill     int    `json:"kill"`     // the pid of a program, as the worker sees it
	Stopped  string `json:"stopped"`  // with Done: it has stopped all work of the run; see wire.Outcome
}

func (w *loopWorker) receive() (*loopResponse, error) {
	line, err := readLine(w.base.proc.pipes.responses)
	if err != nil {
		return nil, err
	}

	var r loopResponse
	if json.Unmarshal(line, &r, lenient) != nil {
		return nil, errForeign
	}
	return &r, nil
}

// requestQueue writes requests in their order. A worker that does not read therefore delays no timeout.
type requestQueue struct {
	woken chan struct{}

	mu      sync.Mutex
	pending []byte
}

func (q *requestQueue) add(r loopRequest) error {
	text, err := json.Marshal(r, lenient)
	if err != nil {
		return err
	}

	q.mu.Lock()
	q.pending = append(append(q.pending, text...), '\n')
	q.mu.Unlock()

	select {
	case q.woken <- struct{}{}:
	default:
	}
	return nil
}

func (q *requestQueue) writeUntil(over <-chan struct{}, to io.Writer) {
	for {
		select {
		case <-q.woken:
		case <-over:
			return
		}

		q.mu.Lock()
		text := q.pending
		q.pending = nil
		q.mu.Unlock()

		_, _ = to.Write(text) // the reader notices a worker that is gone
	}
}
