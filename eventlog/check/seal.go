package check

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strings"
)

// seal is the running hash of the log (H1).
type seal struct {
	findings *Findings
	seq      uint64
	hash     [sha256.Size]byte
	// broken says that a difference was reported. All later seals differ, too.
	broken bool
}

func (s *seal) String() string { return fmt.Sprintf("%d:%x", s.seq, s.hash) }

// add adds a commit, after its events were judged.
func (s *seal) add(c Commit) {
	h := sha256.New()
	h.Write(binary.BigEndian.AppendUint64(s.hash[:], c.Seq))
	h.Write(c.Body)
	h.Sum(s.hash[:0])
	s.seq = c.Seq
}

// adopt takes the word of the mark with which a log begins. judge finds a text that is not the seal before that mark.
func (s *seal) adopt(mark *Event) {
	_, digits, _ := strings.Cut(mark.Data.Seal, ":")
	hash, _ := hex.DecodeString(digits)
	copy(s.hash[:], hash)
	s.seq = mark.Seq - 1
}

// judge judges H1: an event has the seal of all commits before its own.
func (s *seal) judge(e *Event) {
	if !s.broken && e.Data.Seal != s.String() {
		s.broken = true
		s.findings.fail("H1", e.place(), "%s at %d has the seal %s, and the log before it has %s: it was changed", e.Type, e.Seq, e.Data.Seal, s)
	}
}

// Seal returns the seal of the commits so far, as SEQ:HASH. It is "" until the first mark of a log without its beginning.
func (v *Verdict) Seal() string {
	if v.past.awaitsMark() {
		return ""
	}
	return v.seal.String()
}
