package cli

import (
	"strings"
	"testing"
)

func TestTheHintForAFailureWithStepsKeepsThem(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string { return `{"failures":[{"run":"run_1","count":1,"has_steps":true}]}` }
	const want = "belfry run retry-many --failure run_1 --keep-steps\n"
	if got := transcribe(t, b, words("run failures")); !strings.Contains(got, want) {
		t.Errorf("run failures prints\n%s\nwant %s", got, want)
	}
}
