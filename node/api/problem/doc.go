// Package problem has the one list of the problems that cluster.status reports.
//
// The series of the metric belfry_problem and their reference follow from the list. The alert BelfryProblem covers each kind
// that has no alert of its own. To report a new problem, add its Kind and call Add. A test in testing/arch keeps other
// code from writing the problems of a status.
package problem
