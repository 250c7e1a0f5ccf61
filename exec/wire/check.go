package wire

import (
	"cmp"
	"strconv"
)

// Check asks whether code compiles and defines execute(current_user, **kwargs). The executor does not
// run the code.
type Check struct {
	Name string `json:"name"` // of the function, for error messages
	Code string `json:"code"`
	// Files must compile, too, if they end in .py.
	Files Files `json:"files,omitzero"`
	// Locked says that the code has a lock. It then lacks the packages of the executor's Python.
	Locked bool `json:"locked,omitzero"`
	// Async says that the function has runs_per_worker. It then needs async def, and cannot use steps.
	Async bool `json:"async,omitzero"`
}

// Checked answers a Check. Error is nil if the code is valid.
type Checked struct {
	Error *CodeError `json:"error"`
	// Missing has the modules that valid code imports and Python, the path of the interpreter, does not find.
	Missing []string `json:"missing,omitzero"`
	Python  string   `json:"python,omitzero"`
	// Warnings name the lines of valid code that are probably mistakes, such as a clock outside of a step.
	Warnings []string `json:"warnings,omitzero"`
	// Unavailable says why the executor could not check the code.
	Unavailable string `json:"unavailable,omitzero"`
}

// CodeError says where code is wrong. Line and Column count from 1; 0 is unknown.
type CodeError struct {
	Message string `json:"message"`
	File    string `json:"file,omitzero"` // one of Files; "" for the code
	Line    int    `json:"line"`
	Column  int    `json:"column"`
}

// Place names the file and the line. code stands for a file if the error is in the code.
func (e *CodeError) Place(code string) string {
	if e.Line == 0 {
		return cmp.Or(e.File, code)
	}
	return cmp.Or(e.File, code) + ", line " + strconv.Itoa(e.Line)
}
