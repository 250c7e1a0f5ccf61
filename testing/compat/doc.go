// Package compat fails if a public name of the last release is gone.
//
// It compares the present code with the listings in testdata, which the release wrote itself:
//
//	go test ./testing/compat -run IsGone -record   # at the commit of the release
package compat
