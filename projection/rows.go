package projection

import (
	"encoding/binary"
	"iter"

	"github.com/fxamacker/cbor/v2"

	"github.com/belfryhq/belfry/eventlog"
)

// Reader reads the rows of a store. It must be safe for concurrent use.
type Reader interface {
	// Get returns a copy of a row's value, or nil for an unknown key.
	Get(key []byte) ([]byte, error)
	// Range visits the rows whose keys are at least from and less than to.
	Range(from, to []byte, descending bool) (Iterator, error)
}

// Iterator visits rows in the order of their keys. Key and Value are valid until the next call of Next.
type Iterator interface {
	Next() bool
	Key() []byte
	Value() []byte
	// Close returns the error that has ended the visit early.
	Close() error
}

// Writer gathers changes that a store applies together, ranges last. Each key comes once. It keeps none of its arguments.
type Writer interface {
	Set(key, value []byte)
	Delete(key []byte)
	DeleteRange(from, to []byte)
}

// StoreError is the value of the panic with which a read of a State or a Snapshot ends when the store fails. A failed read
// must never count as "not found", and no caller could go on: the owner of the state recovers, and discards it.
type StoreError struct{ Err error }

func (e *StoreError) Error() string { return "the store cannot be read: " + e.Err.Error() }
func (e *StoreError) Unwrap() error { return e.Err }

func check(err error) {
	if err != nil {
		panic(&StoreError{err})
	}
}

// The first bytes of keys. Rows with an upper-case letter are read whole when the store opens.
const (
	keyForm          = "!" // see Form
	keyHead          = "H" // see head
	prefixDefinition = "D" // entity, "/", id
	prefixTrigger    = "T" // id
	prefixDeletion   = "X" // entity, "/", id
	prefixTally      = "R" // rule
	prefixCount      = "N" // see Group.key
	prefixPin        = "P" // see pin.key
	prefixOpen       = "O" // index: id of a job that runs, or that a trigger or a caller waits for

	prefixJob         = "j" // id
	prefixStep        = "s" // see numberedKey
	prefixFamily      = "f" // key
	prefixMessage     = "m" // id
	prefixMessageItem = "n" // message
	prefixEarlyCancel = "e" // rule, "/", key
	prefixMissed      = "y" // message
	prefixKeyCanceled = "t" // key
	prefixRequest     = "q" // generation, hash of the id
	prefixMove        = "v" // sequence, item
	prefixGate        = "g" // see gateKey
	prefixVersion     = "c" // see numberedKey
	prefixScheduled   = "i" // item
	prefixKeyBegan    = "b" // key
	prefixChange      = "h" // see changeKey
	prefixSkipped     = "p" // trigger, 0, the span's last time, revision

	prefixWork       = "uw" // the id of a piece of work
	prefixSettlement = "us" // likewise
	prefixWorkID     = "ui" // run

	prefixCallRow   = "uc" // see numberedKey
	prefixHookMatch = "uh" // see hookMatchKey
	prefixMergedID  = "um" // id

	prefixFired = "o" // index: see firedPrefix
	prefixDue   = "d" // index: due time, arrival and id of a queued job
	prefixRetry = "w" // index: see retryTime
	prefixKey   = "k" // index: key, 0, id
	prefixList  = "l" // index: see listPrefix

	prefixExpired  = "x" // index: target, 0, the time at which a job expired, id
	prefixSnoozed  = "z" // index: the time of a snoozed job's last progress, id
	prefixApproval = "a" // index: the beginning of a wait that names approvers, id

	prefixFileUse = "uf" // index: a file in the data of a job, 0, see fileUseTime, id
	prefixChild   = "up" // index: the run that has led to an item, 0, id
	prefixCanvas  = "ug" // index: the id of a Celery group or result, 0, id
)

// timeKey appends a time and an id, so that keys sort as cursors do.
func timeKey(prefix string, at eventlog.Time, id string) string {
	return prefix + numberKey(uint64(at)^1<<63) + id
}

// parseTimeKey is the inverse of timeKey, for a key without its prefix.
func parseTimeKey(key []byte) Cursor {
	return Cursor{eventlog.Time(binary.BigEndian.Uint64(key) ^ 1<<63), string(key[numberBytes:])}
}

const numberBytes = 8

func numberKey(n uint64) string {
	var key [numberBytes]byte
	binary.BigEndian.PutUint64(key[:], n)
	return string(key[:])
}

// after returns the first key behind all keys with a prefix. The first byte of a prefix is never 0xff.
func after(prefix string) string {
	end := []byte(prefix)
	for end[len(end)-1] == 0xff {
		end = end[:len(end)-1]
	}
	end[len(end)-1]++
	return string(end)
}

// SectionEnd returns the first key behind the section of a key. Most sections grow at their end. A store that gives each
// its own files seldom has to write old rows again.
func SectionEnd(key []byte) []byte {
	size := 1
	switch {
	case len(key) == 0 || key[0] < 'a':
		return []byte("a") // the small tables
	case key[0] == prefixJob[0]:
		size = 2 // items apart from runs
	case key[0] == prefixList[0]:
		size = listHeadBytes - 1 // the order, the kind of scope and the status
	}
	return []byte(after(string(key[:min(size, len(key))])))
}

// scan visits rows in ascending order.
func scan(rows Reader, from, to string) iter.Seq2[[]byte, []byte] {
	return scanRange(rows, from, to, false)
}

// scanBackward is scan from the last row to the first.
func scanBackward(rows Reader, from, to string) iter.Seq2[[]byte, []byte] {
	return scanRange(rows, from, to, true)
}

func scanRange(rows Reader, from, to string, reverse bool) iter.Seq2[[]byte, []byte] {
	return func(yield func(key, value []byte) bool) {
		if rows == nil {
			return
		}
		it, err := rows.Range([]byte(from), []byte(to), reverse)
		check(err)
		defer func() { check(it.Close()) }()
		for it.Next() {
			if !yield(it.Key(), it.Value()) {
				return
			}
		}
	}
}

// Values are canonical CBOR (RFC 8949, 4.2.1), so equal states have equal bytes. The modes are immutable.
var encoding, decoding = newCodec()

func newCodec() (cbor.UserBufferEncMode, cbor.DecMode) {
	const many = 1<<31 - 1
	encoder, err := cbor.CoreDetEncOptions().UserBufferEncMode()
	if err != nil {
		panic(err) // constant options
	}
	decoder, err := cbor.DecOptions{MaxArrayElements: many, MaxMapPairs: many, UTF8: cbor.UTF8DecodeInvalid}.DecMode()
	if err != nil {
		panic(err)
	}
	return encoder, decoder
}
