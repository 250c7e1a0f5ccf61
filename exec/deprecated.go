package exec

import (
	"context"

	"github.com/belfryhq/belfry/exec/wire"
)

// LegacyRuntime is the Runtime of release d5bd543. It differs in the parameters of Check.
//
// Deprecated: implement Runtime.
type LegacyRuntime interface {
	Version() string
	Check(ctx context.Context, name, code string) (wire.Checked, error)
	Run(ctx context.Context, spec *wire.RunSpec, do Callbacks) wire.Outcome
}

// AdaptRuntime lets an executor use a LegacyRuntime. That checks the code of a function, but not its further files.
//
// New cannot take both kinds: a Go type has only one method named Check, and programs rely on the signatures of
// Runtime.Check and of New.
//
// Deprecated: implement Runtime.
func AdaptRuntime(runtime LegacyRuntime) Runtime { return adaptedRuntime{runtime} }

type adaptedRuntime struct{ LegacyRuntime }

func (r adaptedRuntime) Check(ctx context.Context, c wire.Check) (wire.Checked, error) {
	return r.LegacyRuntime.Check(ctx, c.Name, c.Code)
}
