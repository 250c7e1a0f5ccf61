// Package cli assembles the belfry command.
//
// A command sends a request through node/client and prints the response: a table for people, or for programs the JSON
// that Belfry sent. "belfry up", "belfry node" and "belfry exec" run a server until a signal stops them.
//
// The commands are below internal/cmd, and their shared parts below internal. DESIGN.md explains the layers.
//
// Do not call Main concurrently: urfave keeps state in its package.
package cli
