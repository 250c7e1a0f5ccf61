// Package library builds only for Linux.
package library

// Stop calls a function that other systems do not have.
func Stop() { stop() }
