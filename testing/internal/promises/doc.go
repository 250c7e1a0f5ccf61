// Package promises follows the last release's guides with the present program.
//
// The guides and their tests come from git's history, so a change of behaviour cannot pass by changing them too.
// exceptions_test.go lists the wrong results that they expect and that the present program corrects.
package promises
