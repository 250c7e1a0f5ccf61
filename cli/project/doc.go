// Package project makes a Belfry agree with a directory of files, and the files with a Belfry.
//
//	files ──Open──▶ entries ─┐                  ┌─▶ dry runs ─▶ functions ─▶ one commit  (Apply)
//	                         ├─▶ pairs by name ─┤
//	Belfry ─lists─▶ records ─┘                  └─▶ edits of the files                   (Export)
//
// It uses only the public API. node/manual/projects.md is its manual, and DESIGN.md gives the reasons.
package project
