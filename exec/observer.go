package exec

import "github.com/belfryhq/belfry/exec/wire"

// Observer sees what the attempts of an executor print, and how they end. The executor calls it from many goroutines, and the
// attempt waits for each call. It must neither change nor keep run.
type Observer interface {
	// Printed gets each line with its secrets masked, also beyond the output limit.
	Printed(run *wire.RunSpec, line wire.LogLine)
	// Ended follows the last line. The outcome is not stored yet, and its result may contain secrets.
	Ended(run *wire.RunSpec, outcome wire.Outcome)
}

// observed returns a Callbacks.Log that also tells an observer, if there is one.
func observed(log func(wire.LogLine), observer Observer, run *wire.Run) func(wire.LogLine) {
	if observer == nil {
		return log
	}

	return func(line wire.LogLine) {
		log(line)
		observer.Printed(&run.RunSpec, line)
	}
}
