package main

import "github.com/belfryhq/belfry/testing/internal/typecheck/testdata/library"

func main() { library.Stop() }
