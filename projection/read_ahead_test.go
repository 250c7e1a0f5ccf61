package projection

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/projection/work"
)

// evenRows has the rows uw00000, uw00002 and so on, each with its key as its value. It counts single reads.
type evenRows struct {
	keys []string
	gets int
}

func (r *evenRows) Get(key []byte) ([]byte, error) {
	r.gets++
	if _, found := slices.BinarySearch(r.keys, string(key)); found {
		return key, nil
	}
	return nil, nil
}

func (r *evenRows) Range(from, to []byte, _ bool) (Iterator, error) {
	first, _ := slices.BinarySearch(r.keys, string(from))
	end, _ := slices.BinarySearch(r.keys, string(to))
	return &keysBackward{left: r.keys[first:end]}, nil
}

type keysBackward struct {
	left []string
	key  []byte
}

func (it *keysBackward) Next() bool {
	if len(it.left) == 0 {
		return false
	}

	it.key = []byte(it.left[len(it.left)-1])
	it.left = it.left[:len(it.left)-1]
	return true
}

func (it *keysBackward) Key() []byte   { return it.key }
func (it *keysBackward) Value() []byte { return it.key }
func (it *keysBackward) Close() error  { return nil }

func TestManyRowsOfWorkNeedFewSingleReads(t *testing.T) {
	const ids = 10_000

	for name, step := range map[string]int{"upward": 1, "downward": ids - 1, "scattered": 3571} {
		rows := new(evenRows)
		for n := 0; n < ids; n += 2 {
			rows.keys = append(rows.keys, fmt.Sprintf("%s%05d", prefixWork, n))
		}

		ahead := readAhead{prefix: prefixWork}
		for n := range ids {
			number := n * step % ids
			id := fmt.Sprintf("%05d", number)

			want := ""
			if number%2 == 0 {
				want = prefixWork + id
			}
			if got := string(ahead.get(rows, id)); got != want {
				t.Fatalf("%s: the row %s is %q, want %q", name, id, got, want)
			}
		}

		if rows.gets > ids/10 {
			t.Errorf("%s: %d ids take %d single reads, want at most a tenth", name, ids, rows.gets)
		}
	}
}

func TestARowOfWorkIsReadWithAllItsFields(t *testing.T) {
	var full work.Run
	for _, field := range reflect.ValueOf(&full).Elem().Fields() {
		switch {
		case field.CanInt():
			field.SetInt(-7)
		case field.CanUint():
			field.SetUint(math.MaxUint64)
		case field.Kind() == reflect.Bool:
			field.SetBool(true)
		default:
			field.SetString("run_1")
		}
	}

	want := []work.Run{full, {}}
	encoded, err := encoding.Marshal(want)
	if err != nil {
		t.Fatal(err)
	}
	if got := readWorkRuns(&cborReader{rest: encoded}); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
