package secretmask

import (
	"maps"
	"slices"
	"strings"
)

// indexBits makes a table of 8 KiB. A hundred secrets, with all their forms, set about one bit in a hundred.
const indexBits = 16

// index finds the secrets that may be in a text with one pass over it, however many they are.
type index struct {
	count   int // it has that many of the first secrets
	used    [1 << indexBits / 64]uint64
	byStart map[uint32][]int // the positions of the secrets, by their first four bytes
}

// Indexed returns a mask that finds the same, and is faster if it has many secrets.
func (m Mask) Indexed() Mask {
	x := &index{byStart: map[uint32][]int{}}

	for n, s := range m.secrets {
		if len(s.text) < secretBytesMin {
			break
		}

		start := startOf(s.text)
		slot := slotOf(start)
		x.used[slot/64] |= 1 << (slot % 64)
		x.byStart[start] = append(x.byStart[start], n)
		x.count++
	}

	m.index = x
	return m
}

func startOf(text string) uint32 {
	return uint32(text[0]) | uint32(text[1])<<8 | uint32(text[2])<<16 | uint32(text[3])<<24
}

// slotOf is Knuth's multiplicative hash.
func slotOf(start uint32) uint32 { return start * 2654435761 >> (32 - indexBits) }

// candidates returns the secrets that a text may have, in their order.
func (m Mask) candidates(text string) []secret {
	x := m.index
	if x == nil {
		return m.secrets
	}

	var found map[int]bool
	for at := 0; at+secretBytesMin <= len(text); at++ {
		start := startOf(text[at:])
		if slot := slotOf(start); x.used[slot/64]&(1<<(slot%64)) == 0 {
			continue
		}

		for _, n := range x.byStart[start] {
			if !strings.HasPrefix(text[at:], m.secrets[n].text) {
				continue
			}
			if found == nil {
				found = map[int]bool{}
			}
			found[n] = true
		}
	}

	var candidates []secret
	for _, n := range slices.Sorted(maps.Keys(found)) {
		candidates = append(candidates, m.secrets[n])
	}
	return append(candidates, m.secrets[x.count:]...)
}
