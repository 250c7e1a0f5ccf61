package scheduler

import (
	"fmt"
	"slices"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/projection"
)

// changesFor tells an attempt what deploys have changed under its run. steps are those of the job.
func changesFor(state *projection.State, job *projection.Job, steps []wire.Step) (changes wire.Changes) {
	if len(steps) == 0 {
		return changes
	}

	if f := state.FunctionOf(job); f != nil && f.IsTask() && job.HasSteps() && job.Pinned() != f.Version {
		applied := f.VersionDate.Std().UTC().Format(time.RFC3339)
		changes.Deploy = fmt.Sprintf("it began in version %d, and version %d was applied at %s", job.Pinned(), f.Version, applied)
	}

	changes.Steps = namesInRun(state.NamesOfRenamed(), steps)
	return changes
}

// namesInRun maps the other names of each renamed function to the one that a run has used. The code may be newer or older
// than the run, so it may have any of them.
func namesInRun(renamed [][]string, steps []wire.Step) (inRun map[string]string) {
	if len(renamed) == 0 {
		return nil
	}

	stored := map[string]bool{}
	for n := range steps {
		stored[steps[n].Name] = true
	}
	isUsed := func(name string) bool { return stored[name] }

	for _, names := range renamed {
		used := slices.IndexFunc(names, isUsed)
		if used < 0 {
			continue
		}

		if inRun == nil {
			inRun = map[string]string{}
		}
		for _, name := range names {
			if !isUsed(name) {
				inRun[name] = names[used]
			}
		}
	}
	return inRun
}
