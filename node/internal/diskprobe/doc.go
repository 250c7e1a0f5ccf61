// Package diskprobe measures how long an fsync takes on a node's disk.
//
// The time of a commit would not do. It includes the network and the disks of other nodes, and an idle node has no commits.
package diskprobe
