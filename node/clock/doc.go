// Package clock has what nodes and clients share about time: retries, the timers that notice failures, and estimates of progress.
package clock
