package title

import "github.com/belfryhq/belfry/projection"

// Calls writes the calls of many jobs as their titles do, for a search. It reads the state once for each function, and needs
// only the target and the data of a job. So it also writes the call of a job that a person has named.
type Calls struct {
	read         func(func(*projection.State))
	byID, byName map[string]target
}

// NewCalls takes a function that gives access to the state.
func NewCalls(read func(func(*projection.State))) *Calls {
	return &Calls{read: read, byID: map[string]target{}, byName: map[string]target{}}
}

// Function returns the name of the function or automation of a job, and whether that is built in.
func (c *Calls) Function(job *projection.Job) (name string, isBuiltIn bool) {
	to := c.targetOf(job)
	return to.name, IsBuiltIn(to.function)
}

// Of returns the title that a job has without a given name.
func (c *Calls) Of(job *projection.Job) string {
	to := c.targetOf(job)
	if text := ofHelper(job, to, c.targetNamed); text != "" {
		return text
	}
	return readCall(dataOf(job)).of(to)
}

func (c *Calls) targetOf(job *projection.Job) target {
	return c.cached(c.byID, job.Target, func(state *projection.State) target { return targetOf(job, state) })
}

func (c *Calls) targetNamed(name string) target {
	return c.cached(c.byName, name, func(state *projection.State) target { return targetNamed(name, state) })
}

func (c *Calls) cached(cache map[string]target, key string, find func(*projection.State) target) target {
	to, isCached := cache[key]
	if isCached {
		return to
	}

	c.read(func(state *projection.State) {
		to = find(state)
		if to.function != nil {
			to.function = new(*to.function) // the state changes after the read
		}
	})
	cache[key] = to
	return to
}
