// Package promises runs the last release's own black-box tests against the present program.
//
// The tests come from git's history, so a change of behaviour cannot pass by changing them too. exceptions_test.go lists
// the wrong results that they expect and that the present program corrects.
package promises
