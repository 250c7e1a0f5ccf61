package command

import "testing"

func TestTheReasonsInReleasedLogsKeepTheirCauses(t *testing.T) {
	for reason, want := range map[string]cancelCause{
		"the backfill was canceled":                  causeBackfillCanceled,
		"replaced by sci_01KAQ3V9M2Z8Y4T6R1W5X7C0DE": causeReplaced,
		"the trigger was deleted":                    causeOther,
	} {
		if got := cancelCauseOf(reason); got != want {
			t.Errorf("the reason %q has the cause %d, want %d", reason, got, want)
		}
	}
}
