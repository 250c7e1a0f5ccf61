// Package unmask encrypts the secrets in results and data, and puts them back for code.
//
// A result is stored masked, beside the encrypted difference to the true one, because one commit cannot hold both at their
// largest size. Data has references in its strings instead: see package encrypted.
package unmask
