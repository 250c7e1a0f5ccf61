package query

import "testing"

func TestAMillionOverdueRunsTakeFewSamples(t *testing.T) {
	runs := map[string]int{"plain": 1_000_000, "grouped": 1_000_000, "rare": 10}
	s := &sampler{grouped: map[string]bool{"grouped": true, "rare": true}, classes: map[class]*sampled{}}
	for _, target := range []string{"plain", "grouped", "rare"} {
		for range runs[target] {
			s.add(class{target: target}, target, 1)
		}
	}

	samples := map[string]int{}
	for _, of := range s.samples {
		samples[of.first]++
		runs[of.first] -= of.count
	}

	if samples["plain"] != 1 || samples["grouped"] < exactMax || samples["grouped"] > 2*exactMax || samples["rare"] != 10 {
		t.Errorf("the samples are %v", samples)
	}
	for target, left := range runs {
		if left != 0 {
			t.Errorf("%d runs of %s are in no sample", left, target)
		}
	}
}

func TestAScanEndsAfterItsRows(t *testing.T) {
	v := &snapshot{readMax: 2}
	for row, want := range []bool{false, false, true} {
		if v.isLate() != want || v.expired != want {
			t.Errorf("at row %d, the scan has ended: %v", row+1, v.expired)
		}
	}
}
