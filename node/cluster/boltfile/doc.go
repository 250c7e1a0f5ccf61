// Package boltfile checks whether a bbolt file is damaged.
//
// bbolt trusts each number in its file. A damaged one can make it loop, allocate all memory, or
// overwrite pages that are in use. So Belfry checks the file before bbolt opens it.
package boltfile
