package command

import (
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// choosePool decides the pool of a new item, for all kinds of task. A call's own choice wins. Otherwise the item follows its
// function, which has the pool of a manual change, of the project file, or else that of the code.
//
// Django and Celery name a queue in each call, so the code's own queue is no choice. The item keeps it only if an apply has
// given the function that very pool. The target must be resolved.
func (i *itemDraft) choosePool(state *projection.State) {
	f := state.FunctionByRef(i.Function.ID, true)
	if f == nil || i.Pool != f.Task.CodePool {
		return
	}

	if f.Pool != i.Pool || f.CreatedBy == eventlog.System {
		i.Pool = ""
	}
}

// followPool gives an item the pool of a duplicate request, unless one of them has chosen its pool. An apply may have come
// between the two.
func (i *itemDraft) followPool(state *projection.State, other *itemDraft) {
	f := state.FunctionByRef(i.Function.ID, true)
	isDefault := func(pool string) bool { return pool == "" || pool == f.Task.CodePool }

	if f != nil && isDefault(i.Pool) && isDefault(other.Pool) {
		i.Pool = other.Pool
	}
}
