package query

import (
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/projection"
)

// explainPackages sets the message and the remedy for a job whose packages no executor has. cause is the installer's error.
func explainPackages(p *present, job *projection.Job, cause string, a *api.Attention) {
	if job.Live.Draft != nil { // a new lock of the function does not reach it
		a.Message = "no executor has installed the packages of a draft; cancel its run, and test it again"
		a.Remedy = "belfry run cancel " + job.RunID()
		return
	}

	f := p.state.FunctionOf(job)
	if !wire.IsUnfit(cause) {
		a.Message = "no executor has installed the function's packages; check that executors can reach the package index, or start another executor"
		a.Remedy = startExecutor + f.Pool
		return
	}

	var effects, commands []string
	pinned := job.Pinned()
	if pinned == 0 || p.state.Version(f.ID, pinned).Lock == f.Lock {
		effect, command := relock(f)
		effects = append(effects, effect)
		commands = append(commands, command)
	}
	if pinned != 0 { // a new lock does not reach this run
		effects = append(effects, fmt.Sprintf("cancels %s to continue it in the newest version, with its finished steps", job.RunID()))
		commands = append(commands, fmt.Sprintf("belfry run cancel %[1]s && belfry run retry %[1]s --keep-steps", job.RunID()))
	}

	a.Message = "the lock does not suit the executors' Python, platform or package index; the remedy " + strings.Join(effects, ", and ")
	a.Remedy = strings.Join(commands, " && ")
}

// relock returns the command that gives a function a new lock, and what it does.
func relock(f *projection.Function) (effect, command string) {
	block, _ := script.Parse(f.Code) // it was checked when it was stored
	switch {
	case f.Applied != nil:
		return "deploys a new lock from the project's directory", "belfry lock . && belfry apply ."
	case block.Belfry && len(block.Dependencies) > 0:
		return "locks the newest packages", "belfry function update " + f.ID + " --lock ''"
	}
	return "stores a lock that you have made for the executors as new.lock", "belfry function update " + f.ID + " --lock new.lock"
}
