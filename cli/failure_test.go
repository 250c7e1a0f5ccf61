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

func TestOnlyACompleteAnswerSaysThatNothingNeedsAttention(t *testing.T) {
	const allWell = "nothing needs attention"
	b := startBelfry(t)
	for answer, want := range map[string]string{
		`{"failures":[],"attention":[]}`:                             allWell,
		`{"failures":[],"attention":[],"attention_incomplete":true}`: "is incomplete",
	} {
		b.onRequest = func(string, []byte) string { return answer }
		got := transcribe(t, b, words("run failures"))
		if !strings.Contains(got, want) || want != allWell && strings.Contains(got, allWell) {
			t.Errorf("for %s, run failures prints\n%s\nwant only %q", answer, got, want)
		}
	}
}

func TestAFailureShowsItsPlaceAndMessages(t *testing.T) {
	b := startBelfry(t)
	b.onRequest = func(string, []byte) string {
		return `{"failures":[{"run":"run_2","function":{"id":"fun_1","name":"sync"},"error":{"type":"KeyError"},"place":"line 2, in execute",
			"messages":[{"message":"'a'\nb","count":2,"run":"run_2"},{"message":"'c'","count":1,"run":"run_1"}],"other_runs":4}]}`
	}

	got := transcribe(t, b, words("run failures"))
	for _, want := range []string{
		"run_2: KeyError in sync, line 2, in execute", "2 runs: 'a' b (run_2)", "1 run: 'c' (run_1)",
		"4 runs with other messages: belfry run list --failure run_2",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("run failures prints\n%s\nwant %s", got, want)
		}
	}
}
