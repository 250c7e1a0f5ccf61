// Package disk watches the free space and the speed of the disk that holds the event stream.
//
// JetStream sets its own limit once, when it starts. But other programs may fill the disk later, and
// an operator may make room while the node runs. So the node measures the disk itself. It refuses new
// work before the disk is full, and keeps a reserve for the results of runs that have started.
package disk
