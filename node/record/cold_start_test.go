package record_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/record"
)

func TestEachReasonOfExecutorsHasWords(t *testing.T) {
	source, err := os.ReadFile("../../exec/wire/cold_start.go")
	declared := regexp.MustCompile(`ColdReason = "(\w+)"`).FindAllStringSubmatch(string(source), -1)
	if len(declared) == 0 {
		t.Fatalf("no reasons were found: %v", err)
	}

	for _, reason := range declared {
		if !record.IsColdReason(reason[1]) {
			t.Errorf("the reason %s has no words: add them, and list it in node/api/README.md", reason[1])
		}
	}
}

func TestAFunctionWithKeepWorkerIsNotToldToSetIt(t *testing.T) {
	for _, reason := range record.ColdReasons() {
		if words := record.ColdWords(string(reason), true); words == "" || strings.Contains(words, "keep_worker = true") {
			t.Errorf("%s has the words %q", reason, words)
		}
	}
}
