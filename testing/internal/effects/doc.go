// Package effects tests what functions do where Belfry's features meet.
//
// The log verifier reads events. These tests read a journal that real Python functions write on a real node.
package effects
