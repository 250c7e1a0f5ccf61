// Command typecheck checks the types of packages for another system, together with all that they import:
//
//	go run ./testing/internal/typecheck windows ./cli/belfry
//
// It finds what go build would, except for errors of the linker, and generates no code.
package main

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: typecheck SYSTEM PACKAGE...")
		os.Exit(2)
	}

	if err := check(os.Args[1], os.Args[2:]...); err != nil {
		fmt.Fprintf(os.Stderr, "this does not build for %s:\n%v\n", os.Args[1], err)
		os.Exit(1)
	}
}

func check(system string, patterns ...string) error {
	config := &packages.Config{Mode: packages.LoadAllSyntax, Env: append(os.Environ(), "GOOS="+system, "CGO_ENABLED=0")}
	loaded, err := packages.Load(config, patterns...)
	if err != nil {
		return err
	}

	var faults []error
	for p := range packages.Postorder(loaded) {
		for _, fault := range p.Errors {
			faults = append(faults, fault)
		}
	}
	return errors.Join(faults...)
}
