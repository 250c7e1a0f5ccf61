package eventlog

import "strconv"

// Checksums has one for each argument of a step, by its name. They tell a replay whether a round of a loop would get the
// result of another round. Only the worker compares them.
type Checksums map[string]int64

// checksumsBytesMax bounds those of one step, since code may forge them. The worker keeps within it.
const checksumsBytesMax = 16 << 10

// Size is at least how many bytes they add to a step in JSON.
func (c Checksums) Size() int {
	if len(c) == 0 {
		return 0
	}

	size := len(`"checksums":{},`)
	for name, checksum := range c {
		size += textSize(name) + len(`"":,`) + len(strconv.FormatInt(checksum, 10))
	}
	return size
}

// Bounded returns the checksums, or nil if they are empty or too large.
func (c Checksums) Bounded() Checksums {
	if len(c) == 0 || c.Size() > checksumsBytesMax {
		return nil
	}
	return c
}
