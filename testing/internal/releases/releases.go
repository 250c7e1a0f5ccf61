// Package releases lists Belfry's releases, and takes their sources and programs from git's history.
package releases

// All returns the commits of the releases, oldest first.
func All() []string {
	return []string{
		"e03f9a2",  // 0.1.0
		"1c2c33a",  // 0.2.0
		"d5bd543",  // 0.3.0
		"dc8552f8", // 0.4.0
		"d231937d", // 0.5.0
		"20fb4002", // 0.6.0
		"15a0530d", // 0.7.0
	}
}

// Last returns the commit of the latest release. Tests build no other.
func Last() string {
	all := All()
	return all[len(all)-1]
}
