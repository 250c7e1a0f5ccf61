// Package arch tests the architecture: the order of the folders, and other rules of this repository.
//
// It reads the source without compiling it, so it also works while the code does not compile.
//
//	order_test.go       the folders, which import only downwards
//	imports_test.go     test code in products; libraries that one package owns; the imports of the log verifier
//	purity_test.go      use of clocks, I/O and random numbers in pure packages
//	shape_test.go       sizes of files, package comments, init functions, package variables
//	repository_test.go  top-level folders; large files and binaries in git
//	web_cycle_test.go   import cycles in the web UI
//	control_test.go     sources that break the rules: the tests must report each
//
// # Concurrency
//
// The tests run one after the other.
package arch
