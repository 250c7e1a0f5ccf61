package service

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record/signature"
	"github.com/belfryhq/belfry/projection"
)

// handlerNote warns if the parameters of a function do not fit those of its failure handler, or of the functions that it handles.
func (ch *changer) handlerNote(r *request, f *api.Function) string {
	var handlers, handled []*projection.Function
	_ = ch.scheduler.Look(func(st *projection.State) { // it is stored, with or without a note
		handled = st.HandledBy(f.ID)
		if f.OnFailure != nil {
			handlers = append(handlers, st.FunctionByRef(f.OnFailure.ID, true))
		}
	})

	// apply compares the functions of its project itself, since it may be about to change both.
	isLeftToApply := func(other *projection.Function) bool {
		return other == nil || r.body.Has("applied") && f.Applied != nil && other.Applied != nil && other.Applied.Project == f.Applied.Project
	}
	handlers = slices.DeleteFunc(handlers, isLeftToApply)
	handled = slices.DeleteFunc(handled, isLeftToApply)
	if len(handlers)+len(handled) == 0 {
		return ""
	}

	own := signature.Of(&f.FunctionSpec)
	var lines []string
	for _, handler := range handlers {
		lines = append(lines, signature.HandlerWarning(f.Name, own, handler.Name, signature.Of(&handler.FunctionSpec)))
	}
	for _, other := range handled {
		lines = append(lines, signature.HandlerWarning(other.Name, signature.Of(&other.FunctionSpec), f.Name, own))
	}

	lines = slices.DeleteFunc(lines, func(line string) bool { return line == "" })
	return strings.Join(lines[:min(len(lines), callerWarningsMax)], "\n")
}
