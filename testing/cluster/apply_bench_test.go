package cluster_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/testing/cluster"
)

// BenchmarkApply times belfry apply of functions with a trigger each. Its floor is a script that sends their creates one by one.
func BenchmarkApply(b *testing.B) {
	for _, jobs := range []int{100, 1000} {
		b.Run(fmt.Sprint(jobs), func(b *testing.B) {
			p := cluster.New(b)
			p.Start()
			r, c := newRepo(b, p, manyJobs(jobs)), p.Client("admin")
			timed := func(unit string, do func()) float64 {
				begun := time.Now()
				do()
				seconds := time.Since(begun).Seconds()
				b.ReportMetric(seconds, unit)
				return seconds
			}
			first := timed("s-first", func() { r.run(0, "apply .", fmt.Sprint(2*jobs, " created")) })
			timed("s-unchanged", func() { r.run(0, "apply .", fmt.Sprint(2*jobs, " unchanged")) })
			for name, text := range manyJobs(jobs) {
				r.write(name, strings.Replace(text, "0 3", "0 4", 1))
			}
			timed("s-all-changed", func() { r.run(0, "apply .", fmt.Sprint(2*jobs, " updated")) })
			b.ReportMetric(first/timed("s-floor", func() {
				for n := range jobs {
					name := fmt.Sprint("plain", n)
					if _, err := c.Ask(b.Context(), "function", "create", map[string]string{"name": name, "code": returnsOne}); err != nil {
						b.Fatal(err)
					}
					if _, err := c.Ask(b.Context(), "trigger", "create", map[string]string{"name": name, "function": name, "cron_schedule": "0 3 1 1 *"}); err != nil {
						b.Fatal(err)
					}
				}
			}), "first/floor")
		})
	}
}
