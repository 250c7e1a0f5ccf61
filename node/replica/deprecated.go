package replica

// Replicas is the former name of CopiesMin.
//
// Deprecated: use Copies. A cluster of five has five copies.
const Replicas = CopiesMin
