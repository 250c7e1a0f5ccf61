package wire_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

func TestExpand(t *testing.T) {
	available := strings.Fields("A SHOP SHOP_ SHOP_A_1 SHOP_B SHOPPING PATH PYTHONPATH LD_PRELOAD BELFRY_TOKEN " + strings.Repeat("L", 129))

	for name, c := range map[string]struct{ entries, want string }{
		"names count without a value":       {"MISSING MAYBE?", "MAYBE MISSING"},
		"a pattern matches a prefix":        {"SHOP_*", "SHOP_ SHOP_A_1 SHOP_B"},
		"overlapping entries give one name": {"SHOP_A* SHOP_* SHOP_B SHOP_A_1?", "SHOP_ SHOP_A_1 SHOP_B"},
		"a pattern may match nothing":       {"B* P* L* Z*", ""},
		"* leaves out reserved names":       {"*", "A SHOP SHOPPING SHOP_ SHOP_A_1 SHOP_B"},
		"Belfry's own need their name":      {"BELFRY_TOKEN B*", "BELFRY_TOKEN"},
	} {
		got := wire.ExpandEnv(strings.Fields(c.entries), slices.Values(available))
		if !slices.Equal(got, strings.Fields(c.want)) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
