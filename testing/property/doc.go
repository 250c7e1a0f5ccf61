// Package property runs random sequences of commands through Decide and Evolve.
//
// One node leads and decides. Another one reads the log late, and may be elected at any time. The tests check what must be true
// for every command, not which answer a command gets.
//
//	rapid ──command──▶ Decide ──events──▶ auditor, Evolve ──commits──▶ the log ──▶ judge
//
// For each command:
//   - A state with a store and one in memory alone decide the same events. Neither the state nor the command changes.
//   - A refused or repeated command stores nothing. An outdated report changes nothing.
//
// At the end of a sequence:
//   - The judge accepts the log.
//   - The states of both nodes, the fold of the whole log, and a store with the log after it are the same, in their hashes and
//     in their answers.
//   - Each index of a store equals a plain filter over all jobs.
//
// Both nodes cut, write and evict checkpoints at drawn moments. TestRandomEvents does the same with events in the place of
// commands, so that each sequence has keys, rules, limits, steps and calls.
//
// The package also has the random tests of eventlog. Beside that package, they would make users of the Go client download rapid.
//
// control_test.go plants faults into Decide, Evolve and the store. The checks must find each.
//
// If a sequence fails, rapid reduces it to a short one and prints its -rapid.seed.
//
//	go test ./testing/property -rapid.checks=10000                    more sequences
//	go test ./testing/property -rapid.steps=100                       longer sequences
//	go test ./testing/property -run TestRandomCommands -rapid.seed=N  the same sequences again
//
// # Concurrency
//
// Commands are decided one after the other.
package property
