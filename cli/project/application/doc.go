// Package application imports an installed application in a local Python, to return its tasks and schedules, or to publish its tasks.
package application
