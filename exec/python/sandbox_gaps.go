package python

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// The versions of Landlock that add something to the sandbox. Version 4 limits TCP, which the sandbox leaves open. Version 5
// limits ioctl on devices, which functions cannot open anyway.
const (
	landlockMoves    = 2 // Linux 5.19
	landlockTruncate = 3 // Linux 6.2
	landlockScopes   = 6 // Linux 6.12
)

// SandboxGaps says in one line which protections functions are missing, and what to do. It returns "" if they have all of
// the level that Config.Sandbox asks for, which by default is restricted.
func (r *Runtime) SandboxGaps() string { return r.sandboxes.gaps() }

func (s sandboxes) gaps() string {
	if s.isDefault && !s.level.limitsFiles() {
		return fmt.Sprintf("in the sandbox %s, functions can signal Belfry and use all files of its user, %s: %s", s.level, s.ownFiles(), s.remedy())
	}

	gaps := s.kernelGaps(s.level)
	if s.level.limitsFiles() && len(s.exposed[s.level]) > 0 {
		exposed := fmt.Sprintf("functions can read %s (move Belfry's data and keys to a place such as /var/lib/belfry)", s.exposedNames())
		gaps = strings.TrimSuffix(exposed+"; "+gaps, "; ")
	}

	if gaps == "" {
		return ""
	}
	return fmt.Sprintf("in the sandbox %s, %s", s.level, gaps)
}

// ownFiles says how far a level below restricted protects Belfry's own files.
func (s sandboxes) ownFiles() string {
	if !s.protectProcess {
		return "including its data and keys"
	}
	if len(s.exposed[s.level]) > 0 {
		return fmt.Sprintf("including %s (its data and keys are open below a directory that this user can write: "+
			"move them to a place such as /var/lib/belfry)", s.exposedNames())
	}

	text := "except its data and keys"
	if !s.knowsOwnFiles {
		text += " (unless this user can write a directory above them: check with --data)"
	}
	if s.landlock < landlockTruncate {
		text += ", which they can only truncate (fixed in Linux 6.2)"
	}
	return text
}

// exposedNames lists the protected paths that stay open. It quotes and cuts them, because the leader refuses a heartbeat
// whose text is long or has control characters.
func (s sandboxes) exposedNames() string {
	var names []string
	for _, path := range slices.Compact(slices.Sorted(slices.Values(s.exposed[s.level]))) {
		names = append(names, strconv.QuoteToASCII(path))
	}
	return fmt.Sprintf("%.400s", strings.Join(names, ", "))
}

// remedy says how to reach the level restricted.
func (s sandboxes) remedy() string {
	if why := s.why[LevelRestricted]; why != "" {
		return fmt.Sprintf("the sandbox restricted is not available (%.100s)", strings.Join(strings.Fields(why), " "))
	}

	remedy := "to close the files, move those of functions out of the data directory, name their directories with --read and --write, and add --sandbox restricted"
	if s.landlock < landlockMoves {
		remedy += "; before Linux 5.19, functions then cannot rename or link a file into another directory"
	}
	return remedy
}

// limitsSignals says whether a restricted worker can signal only its own processes.
func (s sandboxes) limitsSignals() bool { return s.ownUsers || s.landlock >= landlockScopes }

// kernelGaps says how a supported level differs from the same level on a new kernel. It returns "" if it does not.
func (s sandboxes) kernelGaps(level Level) string {
	if !level.limitsFiles() || s.why[level] != "" {
		return ""
	}

	var gaps []string
	if s.landlock < landlockMoves {
		gaps = append(gaps, "cannot rename or link a file into another directory (fixed in Linux 5.19)")
	}
	if s.landlock < landlockTruncate {
		gaps = append(gaps, "can truncate files that their user may write (fixed in Linux 6.2)")
	}

	switch {
	case level == LevelIsolated: // its namespaces hide processes and sockets
	case !s.limitsSignals():
		gaps = append(gaps, "can signal Belfry and other runs, and connect to abstract Unix sockets (fixed in Linux 6.12)")
	case s.landlock < landlockScopes:
		gaps = append(gaps, "can connect to abstract Unix sockets (fixed in Linux 6.12)")
	}

	if len(gaps) == 0 {
		return ""
	}
	return "functions " + strings.Join(gaps, "; they ")
}
