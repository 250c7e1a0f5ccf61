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
func PlaceOf(errorType, traceback string) Place {
	switch errorType {
	case "Timeout", "CPULimitExceeded", "MemoryLimitExceeded", "WorkerCrashed": // these stop the code at any line
		return Place{}
	}

	var place Place
	followsPlace := false
	for line := range strings.Lines(traceback) {
		line = strings.TrimPrefix(line, "  | ") // the margin of an exception group
		if followsPlace && strings.HasPrefix(line, "    ") {
			place.Code = strings.TrimSpace(line)
		}

		frame, isOwn := parseFrame(line)
		if isOwn {
			place = frame
		}
		followsPlace = isOwn
	}
	return place
}

func parseFrame(line string) (frame Place, isOwn bool) {
	rest, isFrame := strings.CutPrefix(line, `  File "`)
	if !isFrame {
		return Place{}, false
	}

	frame.File, rest, _ = strings.Cut(rest, `", line `)
	frame.Line, frame.Function, isFrame = strings.Cut(strings.TrimSpace(rest), ", in ")
	if strings.HasPrefix(frame.File, "<function ") {
		frame.File = ""
	}

	// Only the function's files have relative paths, apart from those of libraries that Cython has compiled.
	isLibrary := strings.HasPrefix(frame.File, "/") || frame.File != "" && !strings.HasSuffix(frame.File, ".py")
	return frame, isFrame && !isLibrary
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
