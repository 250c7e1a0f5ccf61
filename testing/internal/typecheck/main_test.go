package main

import (
	"strings"
	"testing"
)

func TestAFaultInAnImportedFunctionIsFoundForItsSystem(t *testing.T) {
	if err := check("linux", "./testdata/program"); err != nil {
		t.Error(err)
	}

	if err := check("windows", "./testdata/program"); err == nil || !strings.Contains(err.Error(), "undefined: stop") {
		t.Errorf("got %v, want the missing function", err)
	}
}
