package check

import "hash/maphash"

// stream has a hash of each message of the log.
type stream struct {
	findings *Findings
	seed     maphash.Seed
	lost     uint64   // the messages before the first one
	sums     []uint64 // by sequence - lost - 1; 0 for a missing message
}

// end is the last sequence.
func (s *stream) end() uint64 { return s.lost + uint64(len(s.sums)) }

// add judges L3 of the next message. It returns false if the message is not a new one.
func (s *stream) add(c Commit) bool {
	if s.end() == 0 && c.Seq > 1 { // see past.judgeBeginning
		s.lost = c.Seq - 1
	}
	if want := s.end() + 1; c.Seq != want {
		s.findings.fail("L3", place{seq: c.Seq, partition: -1}, "sequence %d follows %d", c.Seq, want-1)
		if c.Seq < want {
			return false
		}
	}
	for s.end() < c.Seq {
		s.sums = append(s.sums, 0)
	}
	s.sums[c.Seq-s.lost-1] = s.sum(c)
	return true
}

// differs returns whether the log has another message at the sequence of c. It is false for a missing
// message, which add has reported.
func (s *stream) differs(c Commit) bool {
	if c.Seq <= s.lost {
		return false
	}
	kept := s.sums[c.Seq-s.lost-1]
	return kept != 0 && kept != s.sum(c)
}

// sum is a hash of a message's subject and bytes.
func (s *stream) sum(c Commit) uint64 {
	var h maphash.Hash
	h.SetSeed(s.seed)
	_, _ = h.WriteString(c.Subject) // never fails
	_ = h.WriteByte(0)
	_, _ = h.Write(c.Body)
	return h.Sum64() | 1 // 0 stands for a missing message
}
