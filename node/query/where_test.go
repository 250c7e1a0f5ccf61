package query

import (
	"encoding/json/jsontext"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// The decoder does not move on after an error, so a loop that waits for the end of a list would never end.
func TestUnreadableDataDoesNotMatch(t *testing.T) {
	for _, data := range []string{``, `[`, `{"a":[1,`, `{"b":`, `[{"b":1,"b":2}]`, "{\"a\":[\"\xff\"]}"} {
		if matches(api.Where{"a": "5"}, jsontext.Value(data)) {
			t.Errorf("%q matches", data)
		}
	}
}
