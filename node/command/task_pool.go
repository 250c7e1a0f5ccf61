package command

import "github.com/belfryhq/belfry/projection"

// choosePool decides the pool of a new item, for all kinds of task. A call's own choice wins. Otherwise the item follows its
// function, which has the pool of the project file, or else that of the code.
//
// Django and Celery name a queue in each call, so the code's own queue is no choice. The target must be resolved.
func (i *itemDraft) choosePool(state *projection.State) {
	if i.Pool == "" {
		return
	}

	f := state.FunctionByRef(i.Function.ID, true)
	if f != nil && i.Pool == f.Task.CodePool {
		i.Pool = ""
	}
}
