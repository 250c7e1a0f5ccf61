package project

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// Fault is something wrong in a file.
type Fault struct {
	File    string   `json:"file"`
	Line    int      `json:"line,omitzero"` // 0 if it concerns the whole file
	Code    api.Code `json:"code"`
	Message string   `json:"message"`
}

func faultf(file string, line int, code api.Code, format string, args ...any) Fault {
	return Fault{file, line, code, fmt.Sprintf(format, args...)}
}

func (f Fault) Error() string {
	return fmt.Sprintf("%s: %s: %s", f.place(), f.Code, f.Message)
}

func (f Fault) place() string {
	if f.Line == 0 {
		return f.File
	}
	return fmt.Sprintf("%s:%d", f.File, f.Line)
}

// Faults are all that one check has found, in the order of the files.
type Faults []Fault

// Error names the first fault.
func (f Faults) Error() string { return f[0].Error() }

// add notes an error as a fault of a file, unless it is a Fault.
func (f *Faults) add(file string, err error) {
	fault, ok := errors.AsType[Fault](err)
	if !ok {
		fault = faultf(file, 0, api.Invalid, "%v", err)
	}
	*f = append(*f, fault)
}

// take notes an error that is a Fault, and returns any other.
func (f *Faults) take(err error) error {
	fault, ok := errors.AsType[Fault](err)
	if !ok {
		return err
	}

	*f = append(*f, fault)
	return nil
}

// orNil returns the faults as an error, each once.
func (f Faults) orNil() error {
	if len(f) == 0 {
		return nil
	}
	slices.SortFunc(f, func(a, b Fault) int {
		return cmp.Or(cmp.Compare(a.File, b.File), cmp.Compare(a.Line, b.Line), cmp.Compare(a.Message, b.Message))
	})
	return slices.Compact(f)
}
