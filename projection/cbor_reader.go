package projection

import "encoding/binary"

// The major types of CBOR (RFC 8949, 3.1).
const (
	cborNegative = 1
	cborBytes    = 2
	cborText     = 3
	cborArray    = 4
	cborMap      = 5
	cborTag      = 6
)

// cborReader reads a row value by value, without reflection. It trusts the row, which this package has encoded and whose
// checksum the store has checked.
type cborReader struct{ rest []byte }

// head reads the type of the next value, and its number or length.
func (r *cborReader) head() (major byte, argument uint64) {
	const firstWithBytes = 24 // 24 to 27 say that the argument follows in 1, 2, 4 or 8 bytes

	rest := r.rest
	major = rest[0] >> 5
	argument = uint64(rest[0] & 0x1f)
	size := 1

	switch argument {
	case firstWithBytes:
		argument = uint64(rest[1])
		size++
	case firstWithBytes + 1:
		argument = uint64(binary.BigEndian.Uint16(rest[1:]))
		size += 2
	case firstWithBytes + 2:
		argument = uint64(binary.BigEndian.Uint32(rest[1:]))
		size += 4
	case firstWithBytes + 3:
		argument = binary.BigEndian.Uint64(rest[1:])
		size += 8
	}

	r.rest = r.rest[size:]
	return major, argument
}

func (r *cborReader) take(size uint64) []byte {
	taken := r.rest[:size:size]
	r.rest = r.rest[size:]
	return taken
}

// length begins an array or a map. It returns 0 for null.
func (r *cborReader) length() uint64 {
	major, length := r.head()
	if major != cborArray && major != cborMap {
		return 0
	}
	return length
}

// number reads an integer. It returns 0 for a string, since a map may have keys of both types.
func (r *cborReader) number() int64 {
	major, argument := r.head()
	switch major {
	case cborText:
		r.take(argument)
		return 0
	case cborNegative:
		return -1 - int64(argument)
	}
	return int64(argument)
}

// flag reads a bool.
func (r *cborReader) flag() bool {
	const cborTrue = 21

	_, value := r.head()
	return value == cborTrue
}

// bytes reads a string without copying it. It returns nil for null and for an integer.
func (r *cborReader) bytes() []byte {
	major, size := r.head()
	if major != cborBytes && major != cborText {
		return nil
	}
	return r.take(size)
}

func (r *cborReader) skip() {
	for left := uint64(1); left > 0; left-- {
		major, argument := r.head()
		switch major {
		case cborBytes, cborText:
			r.take(argument)
		case cborArray:
			left += argument
		case cborMap:
			left += 2 * argument
		case cborTag:
			left++
		}
	}
}

// decode reads any value, with reflection.
func (r *cborReader) decode(into any) {
	rest, err := decoding.UnmarshalFirst(r.rest, into)
	check(err)
	r.rest = rest
}
