// Package application imports an installed application in a local Python, and returns its tasks and schedules.
package application
