// Package input reads the files and the JSON that people write, and marks the errors of a wrong command line.
package input
