package wire

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Limits of the fields in an executor's messages. The leader ignores a message that exceeds one of them.
const (
	// NameMax bounds the names of executors and pools, in bytes.
	NameMax = 32
	// IDMax bounds an incarnation, a run's id and a version of Python, in bytes, as they are
	// copied into events, records and answers.
	IDMax = 64
	// OpenAttemptsMax bounds the attempts on an executor to four full windows. So a leader that
	// exceeds its window cannot fill its memory.
	OpenAttemptsMax = 4 * WindowMax
	// NodesMax bounds the windows in a heartbeat. A cluster has far fewer nodes.
	NodesMax = 256
	// VariablesMax bounds the names of variables in a heartbeat, which each node decodes once a second.
	VariablesMax = 1000
	// AttemptsMax bounds the number of an attempt. No run can have as many.
	AttemptsMax = 1 << 30
)

// ValidName says whether s is a valid name for an executor or a pool: 1 to 32 characters of a-z, 0-9
// and "-", not beginning with "-".
func ValidName(s string) bool {
	if s == "" || len(s) > NameMax || s[0] == '-' {
		return false
	}
	for _, c := range []byte(s) {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-' {
			return false
		}
	}
	return true
}

// validID says whether s has 1 to IDMax visible ASCII characters.
func validID(s string) bool {
	if s == "" || len(s) > IDMax {
		return false
	}
	for _, c := range []byte(s) {
		if c <= ' ' || c > '~' {
			return false
		}
	}
	return true
}

// Check returns the first mistake in a heartbeat, or nil. Callers compare Version first: in another
// version, the other fields may have another meaning.
func (a *Heartbeat) Check() error {
	switch {
	case !ValidName(a.Name):
		return errors.New("its name cannot be used")
	case a.App == nil && !ValidName(a.Pool), a.App != nil && a.Pool != AppPool:
		return errors.New("the name of its pool cannot be used")
	case !validID(a.Incarnation):
		return fmt.Errorf("its incarnation is not 1 to %d visible characters", IDMax)
	case len(a.Python) > IDMax || strings.ContainsFunc(a.Python, unicode.IsControl):
		return fmt.Errorf("its version of Python is longer than %d characters, or has control characters", IDMax)
	case len(a.SandboxGaps) > sandboxGapsMax || strings.ContainsFunc(a.SandboxGaps, unicode.IsControl):
		return fmt.Errorf("the text about its sandbox is longer than %d bytes, or has control characters", sandboxGapsMax)
	case a.Slots < 1 || a.Slots > WindowMax:
		return fmt.Errorf("it has %d slots, 1 to %d are allowed", a.Slots, WindowMax)
	case a.Busy < 0 || a.Busy > a.Slots:
		return fmt.Errorf("%d of %d slots are busy", a.Busy, a.Slots)
	case len(a.Windows) > NodesMax:
		return fmt.Errorf("it has windows for %d nodes, %d are allowed", len(a.Windows), NodesMax)
	case len(a.Variables) > VariablesMax:
		return fmt.Errorf("it names %d variables, %d are allowed", len(a.Variables), VariablesMax)
	case len(a.Attempts) > OpenAttemptsMax:
		return fmt.Errorf("it holds %d attempts, %d are allowed", len(a.Attempts), OpenAttemptsMax)
	case len(a.Preparing) > PreparingMax || slices.ContainsFunc(a.Preparing, func(p Preparing) bool { return len(p.Error) > PreparingErrorMax }):
		return fmt.Errorf("it prepares more than %d versions, or has an error of more than %d bytes", PreparingMax, PreparingErrorMax)
	}
	for _, held := range a.AllAttempts() {
		if err := checkAttempt(held.Run, held.Attempt); err != nil {
			return err
		}
	}
	if a.App != nil {
		if err := a.App.Check(); err != nil {
			return err
		}
	}
	return cmp.Or(a.Auto.check(), a.Async.check())
}

// Check returns the first mistake in a report, or nil. It accepts results, errors and output of any
// length: the leader cuts them, so that the end of a run is always stored.
func (r *Report) Check() error {
	o := &r.Data
	if r.Type != ReportType {
		return fmt.Errorf("its type is not %s", ReportType)
	}
	if !validID(o.Incarnation) {
		return fmt.Errorf("its incarnation is not 1 to %d visible characters", IDMax)
	}
	if o.Kind == Waiting && o.Wait == nil {
		return errors.New("it does not say what the attempt waits for")
	}
	switch o.Kind {
	case Waiting, Completed, Failed, TimedOut, Canceled, HandedBack, CodeMissing, Lost:
		return checkAttempt(o.Run, o.Attempt)
	}
	return errors.New("it does not say how the attempt ended")
}

// Check returns the first mistake in one of the reports, or nil.
func (r *Reports) Check() error {
	if len(*r) > OpenAttemptsMax {
		return fmt.Errorf("it has %d reports, %d are allowed", len(*r), OpenAttemptsMax)
	}
	for n := range *r {
		if err := (*r)[n].Check(); err != nil {
			return err
		}
	}
	return nil
}

// Check returns the first mistake in a CallbackRequest, or nil. It does not check the item: the code gets an
// answer about mistakes in it.
func (s *CallbackRequest) Check() error {
	if !validID(s.Incarnation) {
		return fmt.Errorf("its incarnation is not 1 to %d visible characters", IDMax)
	}
	if len(s.Outbox) > outboxRowsMax {
		return fmt.Errorf("it has %d rows, %d are allowed", len(s.Outbox), outboxRowsMax)
	}
	if len(s.Outbox) > 0 {
		return nil
	}
	return checkAttempt(s.Run, s.Attempt)
}

func checkAttempt(run string, n int) error {
	if !validID(run) || n < 1 || n > AttemptsMax {
		return errors.New("its run or the number of its attempt is invalid")
	}
	return nil
}
