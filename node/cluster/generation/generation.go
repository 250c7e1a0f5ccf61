// Package generation names the nodes that replace a member whose data directory is lost.
//
// A cluster never uses a name twice, but a pod of a StatefulSet always has the same one. So the node belfry-0 is followed
// by belfry-0-gen2, and that by belfry-0-gen3. The names alone tell which node replaces which: Raft stores nothing else.
package generation

import (
	"crypto/sha256"
	"fmt"
	"regexp"
	"strconv"
)

const (
	// stemBytesMax leaves room for "-gen" and six digits in a name of 32 characters.
	stemBytesMax = 22
	// hashBytes of a longer name keep two names apart that differ only at their end.
	hashBytes = 3
)

var laterName = regexp.MustCompile(`^(.+)-gen([2-9]|[1-9][0-9]{1,5})$`)

// parse returns what all generations of a name begin with, and the number of this one. The first has the number 1.
func parse(name string) (stem string, number int) {
	if match := laterName.FindStringSubmatch(name); match != nil {
		number, _ = strconv.Atoi(match[2]) // the pattern allows only digits
		return match[1], number
	}
	if len(name) <= stemBytesMax {
		return name, 1
	}

	sum := sha256.Sum256([]byte(name))
	hash := fmt.Sprintf("-%x", sum[:hashBytes])
	return name[:stemBytesMax-len(hash)] + hash, 1
}

// IsFirst tells whether name is an operator's own, and not that of a replacement.
func IsFirst(name string) bool { return !laterName.MatchString(name) }

// Related tells whether both are generations of one name, or equal.
func Related(a, b string) bool {
	stemA, _ := parse(a)
	stemB, _ := parse(b)
	return stemA == stemB
}

// Replaces tells whether name is a later generation of former.
func Replaces(name, former string) bool {
	stem, number := parse(name)
	formerStem, formerNumber := parse(former)
	return stem == formerStem && number > formerNumber
}

// Next returns the generation that follows name and all its generations among used.
func Next(name string, used []string) string {
	for _, other := range used {
		if Replaces(other, name) {
			name = other
		}
	}

	stem, number := parse(name)
	return fmt.Sprintf("%s-gen%d", stem, number+1)
}
