// Package fair chooses which due run starts next.
//
// The queue is a tree of heaps. Each heap has only the children that could start a run now, so a blocked run is never
// looked at, and a choice costs the same with any backlog:
//
//	pool
//	  flow   a limit, or a function without one     its gate: concurrency, rate, pause, snooze
//	    line   a function's items, or its trigger runs
//	      leaf   a group of the limit               the group's gate
//	        runs   by priority, then by scheduled_for, then by arrival
//
// On each level the highest priority goes first, then the fewest running attempts, then the longest wait for a turn.
//
// The queue stores nothing. All that it knows follows from a projection.State, so a new leader makes a new one.
package fair
