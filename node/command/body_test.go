package command_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/command"
)

func TestABodyHasOnlyItsOwnFields(t *testing.T) {
	for request, want := range map[string]string{
		` { "key" : "a\n" } `:        "a\n",
		`{"\u006bey":"a"}`:           "a",
		`{"data":{"key":"a"}}`:       "",
		`{"key":"a","key":"b"}`:      "",
		`{"key":"a","name":`:         "",
		`{"key":"a"} {}`:             "",
		`[{"key":"a"}]`:              "",
		"{\"key\":\"a\",\"\xff\":1}": "",
	} {
		body := command.ReadBody([]byte(request))
		if got, _ := body.Text("key"); got != want || body.Has("key") != (want != "") {
			t.Errorf("%s: got the key %q, want %q", request, got, want)
		}
	}
}

// A node forwards the request as the caller sent it, also after it has looked a key up.
func TestWithLeavesTheOriginalBody(t *testing.T) {
	body := command.ReadBody([]byte(`{"key":"a","data":{"z":1.0,"a":2}}`))
	changed := body.With(map[string]string{"id": "b"}, "key")
	if want := `{"data":{"z":1.0,"a":2},"id":"b"}`; string(changed.JSON) != want {
		t.Errorf("got %s, want %s", changed.JSON, want)
	}
	if !body.Has("key") || body.Has("id") {
		t.Error("the original has changed")
	}
}
