package fileset_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api/fileset"
)

// Fields splits by hand, which is safe only for valid JSON. So each input is also tried cut off, and without each byte.
func FuzzAnObjectIsSplitOrRefusedAsTheDecoderDoes(f *testing.F) {
	for _, object := range []string{
		`null`, `[{}]`, `{} {}`, "\ufeff{}", " { \"a\" : -1.5e3 ,\r\n\"b\" : [ true, {\"c\":null} ] }\n",
		`{"a":1,"ab":2}`, `{"a":1,"\u0061":2}`, `{"a":{"b":1,"bc":2}}`, `{"ü":"\ud83d\ude00","\\":"},\"\\"}`,
		`{"files":{"a.py":"x = {}"},"name":"f"}`, `{"a":` + strings.Repeat("[", 50) + strings.Repeat("]", 50) + `}`,
	} {
		f.Add([]byte(object))
	}

	f.Fuzz(func(t *testing.T, object []byte) {
		wantFieldsOfDecoder(t, object)

		for n := range object {
			wantFieldsOfDecoder(t, object[:n])
			wantFieldsOfDecoder(t, slices.Concat(object[:n], object[n+1:]))
		}
	})
}

func wantFieldsOfDecoder(t *testing.T, object []byte) {
	t.Helper()

	var want map[string]jsontext.Value
	if json.Unmarshal(object, &want) != nil {
		want = nil
	}

	got, err := fileset.Fields(object)
	if !reflect.DeepEqual(got, want) || (err == nil) != (want != nil) {
		t.Fatalf("%q has the fields %q, %v, want %q", object, got, err, want)
	}
}
