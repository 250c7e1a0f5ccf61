// Package unmask encrypts what masking has taken out of a result, and puts it back for code that reads the result.
//
// It encrypts only the difference between the masked and the true result, because one commit cannot hold both at their
// largest size.
package unmask
