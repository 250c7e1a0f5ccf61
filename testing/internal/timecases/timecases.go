// Package timecases has the cases of the grammar in node/manual/times.md. Python's test_times.py reads the same file.
package timecases

import (
	_ "embed" // for cases.json
	"encoding/json/v2"
	"testing"
)

//go:embed cases.json
var file []byte

// Cases are strings that each entry point must read alike.
type Cases struct {
	Durations        map[string]int64  `json:"durations_ms"` // rounded up
	RefusedDurations []string          `json:"refused_durations"`
	TooLong          []string          `json:"too_long"` // more than 100 years
	Times            map[string]string `json:"times"`    // none is before 2099
	RefusedTimes     []string          `json:"refused_times"`
}

// Read returns the cases.
func Read(t testing.TB) Cases {
	t.Helper()

	var cases Cases
	if err := json.Unmarshal(file, &cases, json.RejectUnknownMembers(true)); err != nil {
		t.Fatal(err)
	}
	return cases
}
