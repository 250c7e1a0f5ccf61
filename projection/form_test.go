package projection

import (
	"reflect"
	"strings"
	"testing"
)

// The description of the form changes with each field that a row holds, at any depth.
func TestFormHasEachField(t *testing.T) {
	type before struct {
		Name string `cbor:"1,keyasint"`
	}
	type after struct {
		Name string `cbor:"1,keyasint"`
		Note string `cbor:"2,keyasint,omitempty"`
	}
	type kept struct {
		Name  string `cbor:"1,keyasint"`
		index int    // not part of a row
	}
	form := func(t reflect.Type) string {
		var b strings.Builder
		describe(&b, t, map[reflect.Type]bool{})
		return b.String()
	}
	old := form(reflect.TypeFor[map[string][]*before]())
	if form(reflect.TypeFor[map[string][]*after]()) == old {
		t.Error("a new field does not change the form")
	}
	if form(reflect.TypeFor[map[string][]*kept]()) != old {
		t.Errorf("a field outside of rows changes the form (%v)", kept{index: 1})
	}
	if first, second := Form(), hashForm(); first != second {
		t.Errorf("Form returned %q, then %q", first, second)
	}
}
