package python_test

import "testing"

func TestAReloadHandsBackTheRunsThatWereClaimedForOtherCode(t *testing.T) {
	t.Parallel()
	a := startApp(t, 1, "")
	spec := evaluation("1")
	spec.AppDigest = a.Tasks().Digest

	for _, helper := range []string{"", "def helper(): pass"} {
		if err := a.reload(helper); err != nil {
			t.Fatal(err)
		}
		if o, _ := a.run(spec); o.Unstarted() != (helper != "") {
			t.Errorf("after a reload that adds %q, the run is %s", helper, o.Kind)
		}
	}
}
