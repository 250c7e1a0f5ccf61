package datadir

import (
	"log/slog"
	"os"
	"testing"

	"github.com/belfryhq/belfry/node/cluster/membership"
)

func TestTheAcknowledgedSequenceIsExactOnlyWithinOneBoot(t *testing.T) {
	d := &Dir{Path: t.TempDir()}
	open := func() *AckedSeq {
		acked, err := d.OpenAckedSeq(slog.Default())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(acked.Close)
		return acked
	}

	for name, boot := range map[string]string{"another boot": "2a0e3c1e-0000-4000-8000-000000000000\n", "the last release": ""} {
		if err := os.WriteFile(d.Join(ackedFile), []byte(ackedText(7)+boot), 0o600); err != nil {
			t.Fatal(err)
		}

		acked := open()
		reached, err := d.ackedSeq(membership.Stream{})
		if acked.Exact != 0 || reached != 7 || err != nil {
			t.Errorf("after %s, %d is exact and %d was reached, want 0 and 7; error: %v", name, acked.Exact, reached, err)
		}

		acked.Raise(8)
		if got := open().Exact; got != 8 {
			t.Errorf("after %s and a commit, %d is exact, want 8", name, got)
		}
	}
}
