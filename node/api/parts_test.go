package api_test

import (
	"encoding/json/jsontext"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// The items of a file are sent in requests that are not too large.
func TestParts(t *testing.T) {
	item := func(size int) jsontext.Value { return jsontext.Value(`"` + strings.Repeat("x", size-2) + `"`) }
	for _, test := range []struct {
		name  string
		items []jsontext.Value
		want  []int // the number of items in each request
	}{
		{"no items", nil, []int{0}},
		{"as many items as a request may have", slices.Repeat([]jsontext.Value{item(10)}, api.ManyMax), []int{1000}},
		{"one item more", slices.Repeat([]jsontext.Value{item(10)}, api.ManyMax+1), []int{1000, 1}},
		{"large items", slices.Repeat([]jsontext.Value{item(300 << 10)}, 7), []int{3, 3, 1}},
		{"an item that is larger than a request may be", []jsontext.Value{item(10), item(2 << 20), item(10)}, []int{1, 1, 1}},
	} {
		t.Run(test.name, func(t *testing.T) {
			var got []int
			for _, part := range api.Parts(test.items, func(item jsontext.Value) int { return len(item) }) {
				got = append(got, len(part))
			}
			if fmt.Sprint(got) != fmt.Sprint(test.want) {
				t.Errorf("the requests have %v items, want %v", got, test.want)
			}
		})
	}
}
