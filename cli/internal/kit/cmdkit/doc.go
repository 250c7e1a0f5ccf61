// Package cmdkit parses a command line and runs its command.
package cmdkit
