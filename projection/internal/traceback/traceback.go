// Package traceback finds the place in a function's code at which a run has failed.
package traceback

import (
	"fmt"
	"strings"
)

// Place is a frame of the function's own code. It is zero if the error has none.
type Place struct {
	File     string // "" for the main file, whose name in a traceback has the function's name and version
	Line     string // its number
	Function string
	Code     string // the text of the line, if the traceback has it
}

// PlaceOf returns the last frame of a Python traceback that is outside of libraries.
//
// The own files of stored code have relative paths. Those of an application look like a library's, so its worker records
// the place, in the form of Place.String. Workers of 0.6.0 record none. Their errors keep the zero Place, on which the
// stored resolutions of these errors depend.
func PlaceOf(errorType, traceback, recorded string) Place {
	switch errorType {
	case "Timeout", "CPULimitExceeded", "MemoryLimitExceeded", "WorkerCrashed", "SoftTimeLimitExceeded": // these stop the code at any line
		return Place{}
	}

	place := parsePlace(recorded, ", line ")
	isRecorded := place != Place{}
	followsPlace := false
	for line := range strings.Lines(traceback) {
		line = strings.TrimPrefix(line, "  | ") // the margin of an exception group
		if followsPlace && strings.HasPrefix(line, "    ") {
			place.Code = strings.TrimSpace(line)
		}

		frame := parseFrame(line)
		switch {
		case isRecorded:
			followsPlace = frame.Line == place.Line && frame.Function == place.Function && strings.HasSuffix(frame.File, "/"+place.File)
		case frame.isStored():
			place = frame
			followsPlace = true
		default:
			followsPlace = false
		}
	}
	return place
}

// parseFrame returns the zero Place for other lines.
func parseFrame(line string) Place {
	rest, isFrame := strings.CutPrefix(line, `  File "`)
	if !isFrame {
		return Place{}
	}

	frame := parsePlace(rest, `", line `)
	if strings.HasPrefix(frame.File, "<function ") {
		frame.File = ""
	}
	return frame
}

func parsePlace(text, afterFile string) Place {
	file, rest, _ := strings.Cut(text, afterFile)
	line, function, isWhole := strings.Cut(strings.TrimSpace(rest), ", in ")
	if !isWhole {
		return Place{}
	}
	return Place{File: file, Line: line, Function: function}
}

// isStored says whether a frame is of stored code. Only its files have relative paths, apart from those that Cython has compiled.
func (p Place) isStored() bool {
	isLibrary := strings.HasPrefix(p.File, "/") || p.File != "" && !strings.HasSuffix(p.File, ".py")
	return p != Place{} && !isLibrary
}

// Key identifies the place. It has no line number, so it outlasts an edit of other lines.
func (p Place) Key() string { return p.File + "\n" + p.Function + "\n" + p.Code }

// String is such as "lib/crm.py, line 7, in fetch", or "" for the zero Place.
func (p Place) String() string {
	if p.Line == "" {
		return ""
	}
	return strings.TrimPrefix(fmt.Sprintf("%s, line %s, in %s", p.File, p.Line, p.Function), ", ")
}
