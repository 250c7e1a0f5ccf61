package server

import (
	"strings"
	"testing"
)

func TestTheHintsForIdenticalFlagsWork(t *testing.T) {
	for hint, c := range map[string]struct{ wrong, advised ClusterConfig }{
		"leave that ending out":   {ClusterConfig{Name: "n1-gen2", ReplaceLost: true}, ClusterConfig{Name: "n1", ReplaceLost: true}},
		"give the --name":         {ClusterConfig{RestoreOn: "N 1", Expect: 3}, ClusterConfig{RestoreOn: "n1", Expect: 3}},
		"give --bootstrap-expect": {ClusterConfig{RestoreOn: "n1"}, ClusterConfig{RestoreOn: "n1", Expect: 3}},
	} {
		if err := c.wrong.validateIdentical(); err == nil || !strings.Contains(err.Error(), hint) {
			t.Errorf("got %v, want the hint %q", err, hint)
		}
		if err := c.advised.validateIdentical(); err != nil {
			t.Errorf("after %q: %v", hint, err)
		}
	}
}
