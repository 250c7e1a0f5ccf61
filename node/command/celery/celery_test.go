package celery_test

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/command/celery"
)

// compressed returns a message with the task a, and an argument of a size.
func compressed(size int) string {
	var body bytes.Buffer
	writer := zlib.NewWriter(&body)
	_, _ = writer.Write([]byte(`[["` + strings.Repeat("x", size) + `"], {}, {"chain": ["a"]}]`)) // a buffer takes all
	_ = writer.Close()

	return `{"_celery":{"content_encoding":"utf-8","content_type":"application/json","headers":{"compression":"application/x-gzip"},` +
		`"body":"` + base64.StdEncoding.EncodeToString(body.Bytes()) + `"}}`
}

func TestTheTasksOfAMessage(t *testing.T) {
	const unknown = "?"
	const large = `{"belfry_value":"1 MB","task":"decoy"}`

	link := func(signature string) string { return `{"_celery":{"canvas":{"callbacks":[` + signature + `]}}}` }
	opaque := func(contentType string) string {
		body := base64.StdEncoding.EncodeToString([]byte(`[[], {}, {"errbacks": [{"task": "a"}]}]`))
		return `{"_celery":{"content_encoding":"utf-8","content_type":"` + contentType + `","body":"` + body + `"}}`
	}

	for name, c := range map[string]struct{ function, data, want string }{
		"no data":               {"f", ``, ""},
		"no message":            {"f", `{"task":"a"}`, ""},
		"arguments are no task": {"f", link(`{"task":"a","args":[{"task":"b"}],"kwargs":{"task":"c"}}`), "a"},
		"a bare name":           {"f", link(`"a"`), "a"},
		"a link of a link":      {"f", link(`{"task":"a","options":{"link_error":{"task":"b"}}}`), "a b"},
		"a replaced name":       {"f", link(`{"task":"a","options":{"headers":{"task":"b"}}}`), "a b"},
		"options as pairs":      {"f", link(`{"task":"a","options":[["link","b"]]}`), unknown},
		"a chord":               {"f", link(`{"task":"celery.chord","subtask_type":"chord","kwargs":{"header":[{"task":"a"}],"body":{"task":"b"}}}`), "a b"},
		"a group in disguise":   {"f", link(`{"task":"a","subtask_type":"group","kwargs":{"tasks":["b"]}}`), unknown},
		"a later built-in task": {"f", link(`{"task":"celery.map"}`), unknown},
		"a canvas in headers":   {"f", `{"_celery":{"headers":{"chain":["a"]}}}`, "a"},
		"a body of JSON":        {"f", opaque("application/json"), "a"},
		"a large body":          {"f", compressed(1 << 20), "a"},
		"too large a body":      {"f", compressed(4 << 20), unknown},
		"a pickle":              {"f", opaque("application/x-python-serialize"), unknown},
		"the end of a chord":    {"celery.chord_unlock", `{"x":"g","y":{"task":"a"},"_celery":{"id":"1","positional":["x","y"]}}`, "a"},
		"a map":                 {"celery.starmap", `{"task":{"task":"a"},"_celery":{"id":"1","kwargs":{"task":{"task":"b"}}}}`, "a"},
		"a map without message": {"celery.map", `{"task":{"task":"a"}}`, unknown},
		"large arguments":       {"f", `{"x":` + large + `,"_celery":{"args":` + large + `,"kwargs":` + large + `,"canvas":{"chain":["a"]}}}`, "a"},
		"a large canvas":        {"f", `{"_celery":{"canvas":` + large + `}}`, unknown},
		"a body in a file":      {"f", `{"_celery":{"content_encoding":"utf-8","content_type":"application/json","body":` + large + `}}`, unknown},
		"a large chord":         {"celery.chord_unlock", `{"result":` + large + `,"_celery":{"id":"1","args":["g",{"task":"a"}]}}`, "a"},
		"a large callback":      {"celery.chord_unlock", `{"callback":` + large + `,"_celery":{"id":"1"}}`, unknown},
		"its large arguments":   {"celery.chord_unlock", `{"_celery":{"id":"1","args":` + large + `}}`, unknown},
		"its large keywords":    {"celery.chord_unlock", `{"_celery":{"id":"1","kwargs":` + large + `}}`, unknown},
		"a map of a large task": {"celery.map", `{"task":` + large + `,"_celery":{"id":"1"}}`, unknown},
		"another built-in task": {"celery.group", `{"_celery":{"id":"1"}}`, unknown},
	} {
		tasks, err := celery.Tasks(c.function, []byte(c.data))

		got := strings.Join(tasks, " ")
		if err != nil {
			got = unknown
		}
		if got != c.want {
			t.Errorf("%s: got %q, %v, want %q", name, got, err, c.want)
		}
	}
}
