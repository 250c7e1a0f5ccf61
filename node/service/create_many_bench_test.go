package service

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// BenchmarkCreateMany measures the processor time of an item of item.create_many, without NATS and the log's disk.
func BenchmarkCreateMany(b *testing.B) {
	c := newTestCluster(b, "a")
	defer c.stop()
	body := manyItems(c.createFunction())
	b.ReportAllocs()
	before := processorTime(b)
	for n := 0; b.Loop(); n++ {
		if _, err := c.ask("a", "item.create_many", fmt.Sprint("request", n), body); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64((processorTime(b)-before).Microseconds())/float64(b.N*api.ManyMax), "cpu-µs/item")
}

// manyItems is the longest list that item.create_many takes.
func manyItems(function string) string {
	item := fmt.Sprintf(`{"name":"i","run_date_time":"2100-01-01T00:00:00Z","function":%q,"data":{"note":%q}}`, function, strings.Repeat("x", 100))
	return `{"items":[` + strings.Repeat(item+",", api.ManyMax-1) + item + `]}`
}
