package work_test

import (
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestValstormTestingKnowsTheSameDoubtfulErrors(t *testing.T) {
	namesIn := func(path string) []string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		names := regexp.MustCompile(`"[A-Z]\w+"`).FindAllString(string(text), -1)
		slices.Sort(names)
		return names
	}

	got := namesIn("../../exec/python/shim/valstorm/testing/_doubt.py")
	if want := namesIn("doubt.go"); !slices.Equal(got, want) {
		t.Errorf("_doubt.py has %s, want %s", got, want)
	}
}
