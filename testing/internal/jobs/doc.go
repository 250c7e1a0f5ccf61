// Package jobs runs one table of jobs in every way in which Belfry runs code, on this program and on the last release.
//
// The rows are in testdata/rows, and the reasons for their differences in testdata/reasons.py.
package jobs
