package python

import (
	"bufio"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// request is a message to a worker: one line of JSON with Runs, Check or Scheduled.
type request struct {
	Runs []wire.Own `json:"runs,omitzero"`
	// Spec has the other fields of Runs, unless the worker has them from an earlier request. The code of each function comes
	// once, and so do the files.
	Spec *wire.RunSpec `json:"spec,omitzero"`
	// Deadline is that of the first run, and comes with Spec. The worker computes the others.
	Deadline  time.Time   `json:"deadline,omitzero"`
	Check     *wire.Check `json:"check,omitzero"`
	SameFiles bool        `json:"same_files,omitzero"` // Check leaves out its files, which are those of the last one
	Scheduled *stepAnswer `json:"scheduled,omitzero"`  // answers response.Schedule, Begin, Step or File
	// Failure says that the only run has failed already. The worker tells Sentry, instead of calling the code.
	Failure *failureReport `json:"failure,omitzero"`
}

// failureReport has what a worker needs to describe a failure, and to tell whether another attempt follows.
type failureReport struct {
	Error       wire.Error `json:"error"`
	Final       bool       `json:"final"`
	InStep      bool       `json:"steps"`
	HasNewSteps bool       `json:"has_new_steps"`
}

// requestFor returns the request that starts a run, and further ones like it.
func (w *worker) requestFor(c *call, further []*wire.RunSpec) request {
	spec := c.spec
	r := request{Runs: append(make([]wire.Own, 0, 1+len(further)), spec.Own())}
	for _, next := range further {
		r.Runs = append(r.Runs, next.Own())
	}
	if w.runs > 0 && spec.Like(&w.spec) {
		return r
	}
	w.spec = spec.With(wire.Own{})
	r.Spec, r.Deadline = new(w.spec), c.steps.limit.deadline
	r.Spec.Secrets = nil // its environment has those that count
	if w.runs == 0 {
		r.Spec.Files = spec.Files
	}

	if _, has := w.functions[spec.Function]; !has && spec.Task == "" {
		r.Spec.Code = spec.Code
		w.functions[spec.Function] = revisionOf(spec)
		w.loaded = time.Time{}
		w.loadedIn = w.runs + 1
	}
	return r
}

// response is a message of a worker: one line of JSON, or of output; see lineStreams. The worker sends
// Hello, Loaded, output, questions, and finally Checked or Done.
type response struct {
	Hello     *string         `json:"hello"`  // why the worker could not start, or ""
	Loaded    int64           `json:"loaded"` // when the code of the function was loaded, in Unix nanoseconds
	Alone     bool            `json:"alone"`  // with Loaded: the function's setup would change other shared functions
	Log       string          `json:"log"`    // text that was printed on Stream
	Stream    string          `json:"stream"`
	Schedule  *wire.Item      `json:"schedule"` // an item that the code wants to schedule; the worker waits for the answer
	Begin     *wire.Step      `json:"begin"`    // a step that is in progress from now on; the worker waits for the answer
	Step      *wire.Step      `json:"step"`     // one that is done; the worker waits for the answer
	Live      bool            `json:"live"`     // the code has passed its stored steps, so its output is new from here on
	Checked   *wire.Checked   `json:"checked"`
	Done      *wire.Outcome   `json:"done"`
	Began     int64           `json:"began"`     // with Done: when the function was called, in Unix nanoseconds; 0 if it was not
	Ended     int64           `json:"ended"`     // with Done: when the run was over
	Warm      bool            `json:"warm"`      // with Done: the worker can serve another run
	Retired   wire.ColdReason `json:"retired"`   // without Warm: why not
	Connected bool            `json:"connected"` // with Warm: it keeps a connection to a server
	Next      bool            `json:"next"`      // with Warm: it has taken a ticket, and begins the next run of its series
	Stderr    string          `json:"stderr"`    // with Done: the last line that a failed program wrote to standard error, if the code has captured it
	Hung      string          `json:"hung"`      // with Done: where the code was when it got TimedOut
	Outdated  bool            `json:"outdated"`  // with Done: the run has not begun, and needs another worker

	Sentry   bool `json:"sentry"`   // with Loaded, or an application's Hello: the code has set Sentry up
	Reported bool `json:"reported"` // with Done: the worker knows that the attempt has failed, and tells Sentry itself

	Level int            `json:"level"` // with Log: see wire.LogLine
	Extra jsontext.Value `json:"extra"` // with Log: of its first line

	File *wire.FileRequest `json:"file"` // a chunk to store or to read; the worker waits for the answer

	Calls *wire.CallsRequest `json:"calls"` // a portion of a call_each; the worker waits for the answer

	Progress *wire.Progress `json:"progress"`
}

var (
	// errGone says that a worker has closed its pipe.
	errGone    = errors.New("the worker's pipe ended")
	errForeign = errors.New("a message that is not one of a worker")
	// lenient accepts all text and keys that a run may produce.
	lenient = json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
)

// lineStreams are the streams whose whole lines a worker sends as they are, by the character that it puts in
// front of them. Most output comes this way, because JSON would take longer.
var lineStreams = map[byte]string{'1': "stdout", '2': "stderr", '3': "log"}

// send writes a request. The error is errGone if the worker is gone.
func (w *worker) send(r request) error {
	text, err := json.Marshal(r, lenient)
	if err != nil {
		return err
	}
	if _, err = w.proc.pipes.requests.Write(append(text, '\n')); err != nil {
		return errGone
	}
	return nil
}

// receive reads the next response. The error is errGone if the worker is gone.
func (w *worker) receive() (r response, err error) {
	line, err := readLine(w.proc.pipes.responses)
	if err != nil {
		return r, err
	}
	if stream, found := lineStreams[line[0]]; found {
		return response{Stream: stream, Log: string(line[1:])}, nil
	}
	if err := json.Unmarshal(line, &r, lenient); err != nil {
		return r, errForeign
	}
	return r, nil
}

// readLine reads a line of about responseBytesMax at most. The line is valid until the next call.
func readLine(from *bufio.Reader) ([]byte, error) {
	var long []byte
	for {
		part, err := from.ReadSlice('\n')
		switch {
		case err == nil && long == nil:
			return part, nil
		case err == nil:
			return append(long, part...), nil
		case !errors.Is(err, bufio.ErrBufferFull):
			return nil, errGone
		case len(long) > responseBytesMax:
			return nil, fmt.Errorf("a message of more than %d bytes", responseBytesMax)
		}
		long = append(long, part...)
	}
}
