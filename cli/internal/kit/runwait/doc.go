// Package runwait waits for a run and follows its output.
package runwait
