// Package describe puts runs, waits, steps and events into words.
package describe
