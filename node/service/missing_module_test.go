package service

import (
	"strings"
	"testing"
	"testing/synctest"
)

// The answer to new code names the modules that the Python of its pool lacks. Later answers do not repeat that.
func TestMissingModulesAreNotedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.lacks = []string{"numpy", "pandas"}
		const note = "the Python of pool default does not find numpy, pandas, so runs may fail: name its package in a dependency block"
		for _, step := range []struct {
			verb, body string
			noted      bool
		}{
			{"function.create", `{"id":"fun_0000000000000001","name":"f","code":"import pandas"}`, true},
			{"function.update", `{"id":"fun_0000000000000001","description":"new"}`, false},
			{"function.update", `{"id":"fun_0000000000000001","code":"import numpy, pandas"}`, true},
			{"function.get", `{"id":"fun_0000000000000001"}`, false},
		} {
			answer, err := c.ask("a", step.verb, "", step.body)
			if err != nil || strings.Contains(string(answer), note) != step.noted {
				t.Errorf("%s %s answers %s, %v; want the note: %t", step.verb, step.body, answer, err, step.noted)
			}
		}
	})
}
