package python

import (
	"context"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// transferChunk has the leader store or read a chunk of a file, and answers the worker. Only the worker opens paths, so code
// can attach nothing that its sandbox hides.
func (w *worker) transferChunk(ctx context.Context, do exec.Callbacks, file wire.FileRequest) {
	asking, done := w.questionContext(ctx)
	defer done()

	answer, err := do.File(asking, file)
	if err == nil { // else the run is being stopped
		_ = w.send(request{Scheduled: &stepAnswer{CallbackResult: answer}}) // the next receive tells if the worker is gone
	}
}
