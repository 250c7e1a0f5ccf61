package protocol_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api/protocol"
)

const (
	ids    = "-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7"
	parent = "00" + ids + "-01"
)

func TestAValidTraceparentBecomesVersion00(t *testing.T) {
	for _, given := range []string{parent, " \t" + parent + " ", "cc" + ids + "-01", "cc" + ids + "-01-what-comes-later"} {
		got := protocol.ReadTrace(map[string][]string{"TraceParent": {given}})
		if got == nil || got.Parent != parent {
			t.Errorf("%q gives %v, want %s", given, got, parent)
		}
	}
}

func TestAnInvalidTraceparentIsIgnoredWithItsTracestate(t *testing.T) {
	for name, given := range map[string][]string{
		"absent":           nil,
		"empty":            {""},
		"twice":            {parent, parent},
		"upper case":       {strings.ToUpper(parent)},
		"version ff":       {"ff" + ids + "-01"},
		"a further field":  {parent + "-00"},
		"no flags":         {"00" + ids},
		"long flags":       {"cc" + ids + "-011"},
		"a letter":         {strings.Replace(parent, "a3c", "axc", 1)},
		"a trace id of 0":  {"00-00000000000000000000000000000000-00f067aa0ba902b7-01"},
		"a parent id of 0": {"00-4bf92f3577b34da6a3ce929d0e0e4736-0000000000000000-01"},
	} {
		if got := protocol.ReadTrace(map[string][]string{"traceparent": given, "tracestate": {"a=1"}}); got != nil {
			t.Errorf("%s: got %v, want no context", name, got)
		}
	}
}

func TestTracestateKeepsWholeValidEntries(t *testing.T) {
	entries := func(count, size int) (all []string) {
		for n := range count {
			all = append(all, fmt.Sprintf("k%d=%s", n, strings.Repeat("v", size)))
		}
		return all
	}

	for name, c := range map[string]struct{ given, want []string }{
		"several headers":       {[]string{"a=1 ,, 7t@v=x y", "b=2"}, []string{"a=1", "7t@v=x y", "b=2"}},
		"32 entries":            {entries(32, 1), entries(32, 1)},
		"long entries go first": {append(entries(2, 255), "z=1"), []string{"z=1"}},
		"then the last ones":    {entries(8, 100), entries(4, 100)},
		"33 entries":            {given: entries(33, 1)},
		"a duplicate key":       {given: []string{"a=1,a=2"}},
		"an upper-case key":     {given: []string{"a=1,B=2"}},
		"no value":              {given: []string{"a"}},
		"a line break":          {given: []string{"a=1\r\nb: 2"}},
	} {
		got := protocol.ReadTrace(map[string][]string{"traceparent": {parent}, "Tracestate": c.given})
		if want := strings.Join(c.want, ","); got == nil || got.State != want {
			t.Errorf("%s: got %v, want the state %q", name, got, want)
		}
	}
}
