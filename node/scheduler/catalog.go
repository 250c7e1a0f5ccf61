package scheduler

import (
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// catalogTasksMax keeps a faulty executor from sending pages for ever. wire.App.Check allows fewer names.
const catalogTasksMax = 200_000

// catalog has the definitions of an executor's tasks, by name. It is empty if the executor has sent only names.
type catalog map[string]*wire.Task

// askForTasks names no epoch, so standbys can ask, too. After a failure, the next heartbeat repeats the question.
func (d *dispatcher) askForTasks(e *executor) {
	for _, other := range d.executors.byName {
		if other.app.digest == e.app.digest && len(other.app.catalog) > 0 {
			d.learnTasks(e, other.app.tasks, other.app.catalog)
			return
		}
	}

	d.askForPage(e, catalog{})
}

// askForPage asks for the definitions that follow those in read.
func (d *dispatcher) askForPage(e *executor, read catalog) {
	e.app.asking = true
	digest := e.app.digest

	question := wire.Ask{Owner: d.cfg.Node, Stream: d.cfg.Stream, Incarnation: e.id.incarnation, DefinitionsFrom: new(len(read))}
	d.request(e, question, func(answer wire.Heartbeat, err error) {
		e.app.asking = false
		if err != nil || answer.App == nil || answer.App.Digest != digest || e.app.digest != digest {
			return
		}

		for _, task := range answer.App.Definitions {
			read[task.Name] = &task
		}

		switch {
		case len(read) == 0:
			d.learnTasks(e, answer.App.Tasks, nil)
		case !answer.App.MoreDefinitions:
			d.learnTasks(e, slices.Sorted(maps.Keys(read)), read)
		case len(read) > *question.DefinitionsFrom && len(read) < catalogTasksMax:
			d.askForPage(e, read)
		}
	})
}

func (d *dispatcher) learnTasks(e *executor, names []string, definitions catalog) {
	e.app.tasks = names
	e.app.abortHandler = abortHandlerAmong(names)
	e.app.catalog = definitions
	for _, task := range definitions {
		if len(confidentialOf(task)) > 0 {
			d.decider.keeper.ExpectConfidential()
		}
	}
	e.app.outdated = false
	e.app.checkAt = time.Now().Add(applyTime)
	d.decider.ready.Unpark()
	d.roster.noteChange()
}

// isLearning says that an executor has just loaded other code, whose tasks this node is about to know.
func (e *executor) isLearning(cfg *Config) bool {
	return e.app.outdated && time.Since(e.app.changed) < cfg.lostAfter()
}
