// Command burst measures how fast Belfry and River run empty jobs that are all due at one moment.
//
// It is a module of its own, so that Belfry does not depend on River. The README of testing/bench has the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"slices"
	"syscall"
	"time"
)

const usage = `Usage: burst [options] SYSTEM...

Measures the systems in turns, and prints the medians as a Markdown table.
A system is the path of a belfry program, or the word river. Ratios refer to the last one.
The suffix :keep_worker gives the function that setting. Belfry uses the python3 of $PATH.

Example:
  bin/burst bin/belfry bin/belfry:keep_worker river

Options:
`

type options struct {
	jobs     int
	rounds   int
	ahead    time.Duration
	user     string
	postgres string
}

func main() {
	var opts options
	flag.IntVar(&opts.jobs, "jobs", 100_000, "jobs of a burst")
	flag.IntVar(&opts.rounds, "rounds", 3, "bursts of each system")
	flag.DurationVar(&opts.ahead, "ahead", 15*time.Second, "time for storing the jobs before they are due")
	flag.StringVar(&opts.user, "user", "", "as root: run Belfry as this user")
	flag.StringVar(&opts.postgres, "postgres", "/usr/lib/postgresql/15/bin", "directory of initdb and postgres")
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	flag.Parse()

	if err := compare(flag.Args(), opts); err != nil {
		fmt.Fprintln(os.Stderr, "burst:", err)
		os.Exit(1)
	}
}

func compare(systems []string, opts options) error {
	if len(systems) == 0 || opts.jobs < 1 || opts.rounds < 1 {
		return errors.New("nothing to measure: give at least one system, job and round; -help has an example")
	}

	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()

	python, err := exec.CommandContext(ctx, "python3", "-VV").Output()
	if err != nil {
		return fmt.Errorf("ask Python for its version: %w", err)
	}
	fmt.Printf("%s\n", python)

	rates := make([][]float64, len(systems))
	costs := make([][]float64, len(systems))
	for round := 1; round <= opts.rounds; round++ {
		for n, name := range systems {
			fmt.Fprintf(os.Stderr, "round %d, %s: ", round, name)
			burst, err := measure(ctx, name, opts)
			if err != nil {
				return err
			}
			fmt.Fprintf(os.Stderr, "%.0f runs/s, %.0f µs each\n", burst.rate, burst.microseconds)
			rates[n] = append(rates[n], burst.rate)
			costs[n] = append(costs[n], burst.microseconds)
		}
	}

	last := len(systems) - 1
	fmt.Printf("| %d jobs due at once | runs/s | range | ratio to %s | processor time per run, µs |\n", opts.jobs, systems[last])
	fmt.Println("|---|---|---|---|---|")
	for n, turns := range rates {
		ratio := median(turns) / median(rates[last])
		fmt.Printf("| %s | %.0f | %.0f to %.0f | %.2f | %.0f |\n",
			systems[n], median(turns), slices.Min(turns), slices.Max(turns), ratio, median(costs[n]))
	}
	return nil
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
