// Package runcontext defines what a run knows about itself, and what it passes on to the runs that continue its work.
package runcontext
