// Package ical reads the closed days of an iCalendar file, for the CLI and the web UI.
package ical
