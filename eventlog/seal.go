package eventlog

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
)

// Seal is the running hash of the log up to a sequence. It changes with each byte of that log. The zero Seal is that of the
// empty log. Its text is SEQ:HASH.
type Seal struct {
	Seq  uint64
	Hash [sha256.Size]byte
}

// Next returns the seal after a further commit. It is the SHA-256 of the hash so far, the sequence as 8 bytes in big-endian
// order, and the body.
func (s Seal) Next(seq uint64, body []byte) Seal {
	h, next := sha256.New(), Seal{Seq: seq}
	h.Write(binary.BigEndian.AppendUint64(s.Hash[:], seq))
	h.Write(body)
	h.Sum(next.Hash[:0])
	return next
}

func (s Seal) String() string {
	return strconv.FormatUint(s.Seq, 10) + ":" + hex.EncodeToString(s.Hash[:])
}

// MarshalText writes s as String does.
func (s Seal) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// UnmarshalText reads SEQ:HASH.
func (s *Seal) UnmarshalText(text []byte) error {
	number, digits, _ := strings.Cut(strings.TrimSpace(string(text)), ":")
	seq, err := strconv.ParseUint(number, 10, 63)
	hash, wrong := hex.DecodeString(digits)
	if err != nil || wrong != nil || len(hash) != sha256.Size {
		return fmt.Errorf("%.100q is not a log checksum (seal): give a sequence, a colon and 64 hexadecimal digits", text)
	}
	*s = Seal{seq, [sha256.Size]byte(hash)}
	return nil
}
