package query

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// The ids of the examples that the web UI loads begin with these prefixes: see src/examples/identity.ts there.
const (
	exampleFunctionPrefix = eventlog.PrefixFunction + "example"
	exampleTriggerPrefix  = eventlog.PrefixTrigger + "example"
)

// isRemovedExample reports whether an id is that of an example's function or schedule that is deleted now.
func (v *snapshot) isRemovedExample(id string) bool {
	switch {
	case strings.HasPrefix(id, exampleFunctionPrefix):
		return v.Function(id) == nil
	case strings.HasPrefix(id, exampleTriggerPrefix):
		return v.Trigger(id) == nil
	}

	return false
}
