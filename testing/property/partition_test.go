package property

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/oklog/ulid/v2"
	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
)

func drawID(t *rapid.T, prefix string) string {
	return prefix + rapid.StringMatching(`[A-Za-z0-9]{16,36}`).Draw(t, "id")
}

func TestARunSharesItsItemsPartition(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		item := drawID(t, eventlog.PrefixItem)
		run := eventlog.RunOfItem(item)
		if eventlog.ItemOfRun(run) != item || !strings.HasPrefix(run, eventlog.PrefixRun) {
			t.Fatalf("the item of %s is %s, not %s", run, eventlog.ItemOfRun(run), item)
		}
		home := eventlog.PartitionOf(eventlog.EntityItem, item)
		if eventlog.PartitionOf(eventlog.EntityItem, run) != home || eventlog.HashPartition(eventlog.Suffix(run)) != home {
			t.Fatalf("%s and %s are in different partitions", run, item)
		}
		if home < 0 || home >= eventlog.Partitions {
			t.Fatalf("%s is in partition %d, want 0 to %d", item, home, eventlog.Partitions-1)
		}
	})
}

// Functions and users are in the definition partition. Nodes and moves of partitions are in none.
func TestDefinitionsShareAPartition(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		for entity, id := range map[eventlog.Entity]string{
			eventlog.EntityFunction: drawID(t, eventlog.PrefixFunction),
			eventlog.EntityUser:     rapid.StringMatching(`[a-z0-9][a-z0-9_-]{0,62}`).Draw(t, "user"),
		} {
			if got := eventlog.PartitionOf(entity, id); got != eventlog.DefinitionPartition {
				t.Fatalf("%s %s is in partition %d, want %d", entity, id, got, eventlog.DefinitionPartition)
			}
		}
		for _, entity := range []eventlog.Entity{eventlog.EntityNode, eventlog.EntityPartitions} {
			if got := eventlog.PartitionOf(entity, rapid.String().Draw(t, "id")); got != eventlog.NoPartition {
				t.Fatalf("%s is in partition %d, want none", entity, got)
			}
		}
	})
}

func TestGeneratedIDsSpreadEvenly(t *testing.T) {
	random := rand.NewChaCha8([32]byte{7})
	for name, step := range map[string]uint64{"ids of one millisecond": 0, "ids of many milliseconds": 1} {
		const each = 2000
		var count [eventlog.Partitions]int
		for i := range uint64(each * eventlog.Partitions) {
			id, err := ulid.New(1_750_000_000_000+i*step, random)
			if err != nil {
				t.Fatal(err)
			}
			count[eventlog.PartitionOf(eventlog.EntityItem, eventlog.PrefixItem+strings.ToLower(id.String()))]++
		}
		chiSquare := 0.0
		for p, n := range count {
			chiSquare += float64((n-each)*(n-each)) / each
			if n < each*85/100 || n > each*115/100 {
				t.Errorf("%s: partition %d has %d ids, want about %d", name, p, n, each)
			}
		}
		if chiSquare > 110 { // with 63 degrees of freedom, 1 in 5,000 random samples exceeds it
			t.Errorf("%s: chi-square is %.1f, want at most 110", name, chiSquare)
		}
	}
}
