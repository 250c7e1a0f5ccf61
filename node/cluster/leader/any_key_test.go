package leader

import "testing"

func TestAnyKeyWillDoToEncrypt(t *testing.T) {
	for _, c := range []struct {
		own, needed []string
		want        bool
	}{
		{nil, nil, true},
		{nil, []string{""}, false},
		{[]string{"a"}, []string{""}, true},
		{[]string{"a"}, []string{"b", ""}, false},
	} {
		if got := hasKeys(c.own, c.needed); got != c.want {
			t.Errorf("with the keys %q, and a need for %q: got %v", c.own, c.needed, got)
		}
	}
}
