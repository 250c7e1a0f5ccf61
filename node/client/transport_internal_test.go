package client

import "testing"

func TestASlowAttemptOverHTTPGetsOneRetry(t *testing.T) {
	overHTTP := &httpTransport{open: t.Context()}

	for f, want := range map[failures]bool{
		{overdue: true, unavailable: 1}:             false,
		{overdue: true, unknown: 1}:                 false,
		{overdue: true, unavailable: 1, unknown: 1}: true,
		{overdue: true, unknown: 9, patient: true}:  false,
	} {
		if got := overHTTP.givesUp(f); got != want {
			t.Errorf("%+v: gives up is %v, want %v", f, got, want)
		}
	}
}
