// Package icalendar reads the closed days of an iCalendar file.
package icalendar
