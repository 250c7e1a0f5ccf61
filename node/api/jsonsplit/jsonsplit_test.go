package jsonsplit_test

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"reflect"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

func FuzzAnObjectIsSplitAsTheDecoderDoes(f *testing.F) {
	for _, object := range []string{
		`{}`, " {\n} ", `{"a":1}`, "\t{ \"a\" : -1.5e3 ,\r\n\"b\" : null , \"\" : true }\n",
		`{"a":"},\"\\","b\u0041\\":"\ud83d\ude00 ü","c":""}`, `{"a":{"b":["}",{"c":[ ]}, 1],"d":{}},"e":[[],"]"]}`,
		"{\"a\xff\":\"\xc3\",\"b\":\"\\ud83d\"}", `{"a":1,"a":"2"}`,
		`{"long":"` + strings.Repeat("x", 495) + `","across the head":1,"behind it":2}`,
	} {
		f.Add([]byte(object))
	}

	lenient := json.JoinOptions(jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))

	f.Fuzz(func(t *testing.T, object []byte) {
		var want map[string]jsontext.Value
		if json.Unmarshal(object, &want, lenient) != nil || want == nil {
			return
		}

		if got := maps.Collect(jsonsplit.Members(object)); !reflect.DeepEqual(got, want) {
			t.Fatalf("%q has the members %q, want %q", object, got, want)
		}

		for _, value := range want {
			text := ""
			_ = json.Unmarshal(value, &text, lenient) // other kinds have no text

			if got := jsonsplit.Text(value); got != text {
				t.Errorf("the text of %q is %q, want %q", value, got, text)
			}
		}
	})
}
