// Package sequence tests that a cluster always comes back.
//
// An operator takes random steps on real nodes: it changes the members, restarts and upgrades them, puts back older
// copies, and loses disks. After each step it carries out what the nodes advise, until the cluster is well. Then all
// acknowledged writes must be there, apart from those that the step itself has thrown away.
package sequence
