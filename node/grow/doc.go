// Package grow turns a single node into the first member of a cluster.
//
// Deprecated: use node.InitCluster.
package grow
