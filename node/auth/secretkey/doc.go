// Package secretkey encrypts the values of secrets with the keys in secrets.key.
//
// The file has one key in each line. The first one encrypts, and all decrypt, so operators can replace a key without an outage.
package secretkey
