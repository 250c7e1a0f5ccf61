package project

import (
	"context"
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"sync"

	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
)

// sharedLocks lets the functions of one plan that need the same lock share its resolution, or its refusal.
// The zero value is ready, and safe for concurrent use.
type sharedLocks struct {
	byNeed sync.Map // of *sharedLock
}

type sharedLock struct {
	mu      sync.Mutex // locked during the dry run of the first function
	lock    jsontext.Value
	refusal *api.Error
}

// dryRun sends the dry run of a change. It may add a lock to the request.
func (s *sharedLocks) dryRun(ctx context.Context, belfry Belfry, c *Change, request api.Fields) (jsontext.Value, error) {
	ask := func() (jsontext.Value, error) { return belfry.Ask(ctx, string(c.Kind), c.verb(), request) }
	if f := c.pair.function; f == nil || request["code"] == nil || f.Lock == "" && !f.hasPackages() {
		return ask()
	}

	need := packagesOf(request)
	if c.before != nil { // its lock stays, or its versions do
		need += packagesOf(c.before.fields)
	}
	found, _ := s.byNeed.LoadOrStore(need, new(sharedLock))
	shared, _ := found.(*sharedLock)

	shared.mu.Lock()
	if shared.lock == nil && shared.refusal == nil {
		defer shared.mu.Unlock()
		answer, err := ask()
		shared.learn(c, answer, err)
		return answer, err
	}
	shared.mu.Unlock()

	if shared.refusal != nil {
		return nil, shared.refusal
	}
	request["lock"] = shared.lock
	return ask()
}

// learn keeps the part of a response that is true for all functions with the same need.
func (s *sharedLock) learn(c *Change, answer jsontext.Value, err error) {
	if api.Is(err, api.PackagesUnavailable) {
		s.refusal = new(*api.AsError(err))
		s.refusal.Line = 0 // it is a line of the first function's file
	}
	if err != nil {
		return
	}

	if r, err := decodeRecord(c.Kind, answer); err == nil { // else the caller reports it
		s.lock = r.fields["lock"]
	}
}

// packagesOf returns all in the fields of a function that decides its lock.
func packagesOf(fields api.Fields) string {
	return fmt.Sprintf("%q %q %s", fields["pool"], fields["lock"], packagesInCode(textOf(fields["code"])))
}

func packagesInCode(code string) string {
	block, _ := script.Parse(code) // Belfry says what is wrong with it
	slices.Sort(block.Dependencies)
	return fmt.Sprintf("%t %q %q %q", block.Belfry, block.Dependencies, block.RequiresPython, block.Tools)
}

// Packages is equal for functions that ask the same pool for the same packages.
func (f *Function) Packages() string { return f.Pool + " " + packagesInCode(f.Code) }
