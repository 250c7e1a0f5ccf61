// Package libraries tests functions that use real Python libraries, with real PostgreSQL and Redis servers.
// make libraries installs the libraries and runs the tests.
package libraries
