// Package arch tests the architecture: which packages exist, what each may import, and other rules of this repository.
//
// It reads the source without compiling it, so it also works while the code does not compile.
//
//	map_test.go         all packages, each with its purpose and its allowed imports
//	imports_test.go     imports that the map does not allow; test code in products
//	purity_test.go      use of clocks, I/O and random numbers in pure packages
//	shape_test.go       sizes of files, package comments, init functions, package variables
//	repository_test.go  top-level folders; large files and binaries in git
//	web_cycle_test.go   import cycles in the web UI
//	control_test.go     sources that break the rules: the tests must report each
//
// To allow an import, add it to the map with its reason.
//
// # Concurrency
//
// The tests run one after the other.
package arch
