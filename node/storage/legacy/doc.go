// Package legacy reads the files that only earlier releases have left in a data directory.
package legacy
