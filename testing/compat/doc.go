// Package compat fails if something is gone that a release offered to programs and people.
//
// It compares the present code with the listings of testdata, which each release wrote itself:
//
//	go test ./testing/compat -run IsGone -record 1c2c33a   # at the commit of the release
package compat
