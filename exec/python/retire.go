package python

import (
	"fmt"
	"time"
)

// exit lets the worker end as a script does, and kills it after Config.ExitMax. It returns when the worker and everything
// that it has started are dead. The output meanwhile belongs to the present run, or else to the executor's log.
func (w *worker) exit() {
	pipes := w.proc.pipes
	_ = pipes.requests.Close()
	deadline := time.AfterFunc(w.exitMax, w.proc.kill)

	for {
		r, err := w.receive()
		if err != nil {
			break
		}
		_ = pipes.out.take(r.Stream, r.Log, logRecord{level: r.Level, extra: r.Extra}) // other messages mean nothing any more
	}
	pipes.drain()

	if !deadline.Stop() {
		pipes.out.warn(fmt.Sprintf("the worker was killed, because sys.excepthook and the atexit handlers took more than %s", w.exitMax))
	}
	w.proc.stop()
}

// hasRoom says whether a shared worker may load another function. All that it loads counts for the memory limit of each run.
func (w *worker) hasRoom() bool {
	return !w.alone && (w.key.memory == 0 || w.bytes < w.key.memory/2)
}

// grown says whether the worker has kept so much memory since it loaded its code that a later run might reach the limit.
// It measures after each load, after every grownEvery runs, and after runs that were long enough to use much.
func (w *worker) grown() bool {
	allowed := int64(grownBytes)
	if w.key.memory > 0 {
		allowed = max(grownBytesMin, (w.key.memory-forkedBytes-w.loadedBytes)/2)
	}

	loadedNow := w.loadedIn == w.runs
	if !loadedNow && w.runs%grownEvery != 0 && w.took < grownAfter {
		return false
	}

	w.bytes = max(0, residentBytes(w.proc.id())-forkedBytes)
	if loadedNow {
		w.loadedBytes = w.bytes
	}
	return w.bytes-w.loadedBytes > allowed
}
