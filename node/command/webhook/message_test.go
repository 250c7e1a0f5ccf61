package webhook_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/webhook"
)

func TestBodiesBecomeData(t *testing.T) {
	const form = "application/x-www-form-urlencoded"
	for name, c := range map[string]struct{ contentType, body, want string }{
		"JSON keeps its order and digits": {"application/json; charset=utf-8", "\uFEFF{\n  \"b\": 12345678901234567890,\n  \"a\": 1.10\n}\n", `{"b":12345678901234567890,"a":1.10}`},
		"JSON from curl":                  {form, `{"a":"b&c"}`, `{"a":"b&c"}`},
		"JSON as text":                    {"text/plain", `{"a":1}`, `{"a":1}`},
		"a list":                          {"application/json", `[{"a":1}]`, `{"items":[{"a":1}]}`},
		"half an emoji":                   {"application/json", `{"a":"\ud83d` + "\xff" + `"}`, "{\"a\":\"\uFFFD\uFFFD\"}"},
		"nothing":                         {"", "", `{}`},
		"a form":                          {form, "to=%2B49+1&tag=a&tag=b;c", "{\"tag\":[\"a\",\"b;c\"],\"to\":\"+49 1\"}"},
		"GitHub's form":                   {form, "payload=%7B%22zen%22%3A+%22a%22%7D", `{"zen":"a"}`},
		"a field that is named payload":   {form, "payload=heavy", `{"payload":"heavy"}`},
		"a multipart form":                {"multipart/form-data; boundary=x", "--x\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n1\r\n--x--\r\n", `{"a":"1"}`},
		"JSON in Latin-1":                 {"application/json; charset=ISO-8859-1", "{\"a\":\"J\xf6rg\"}", `{"a":"Jörg"}`},
		"UTF-8 declared as Latin-1":       {"application/json; charset=ISO-8859-1", `{"a":"Jörg"}`, `{"a":"Jörg"}`},
		"JSON in Shift JIS":               {"application/json; charset=Shift_JIS", "{\"a\":\"\x95\x5c\"}", `{"a":"表"}`},
		"JSON in UTF-16":                  {"application/json", "\xff\xfe[\x001\x00]\x00", `{"items":[1]}`},
		"a form with a charset":           {form + "; charset=latin1", "%E4=J%F6rg", `{"ä":"Jörg"}`},
		"a charset in a field":            {form, "a=%80&charset=windows-1252", `{"a":"€","charset":"windows-1252"}`},
		"an unknown charset is refused":   {"application/json; charset=x", "{\"a\":\"\xf6\"}", ""},
		"XML is refused":                  {"application/xml", "<a/>", ""},
		"broken JSON is refused":          {"application/json", `{"a":`, ""},
		"two objects are refused":         {"application/json", `{"a":1}{"a":2}`, ""},
		"a field twice is refused":        {"application/json", `{"a":1,"a":2}`, ""},
		"a form in Latin-1 is refused":    {form, "name=J%F6rg", ""},
		"a broken form is refused":        {form, "a=%zz", ""},
	} {
		m, err := webhook.Message(eventlog.HookSpec{Subject: "shop"}, post(c.body, "Content-Type", c.contentType))
		if string(m.Data) != c.want || (c.want == "") != api.Is(err, api.Invalid) {
			t.Errorf("%s: got %s, %v, want %s", name, m.Data, err, c.want)
		}
	}
}

func TestSubjectAndIDComeFromTheDelivery(t *testing.T) {
	delivery := post(`{"data":{"type":"order.paid","n":12345678901234567890},"all":[{"id":7}]}`, "X-GitHub-Event", "push", "svix-id", "msg_1", "X-Gitlab-Event", "Tag Push Hook")
	for _, c := range []struct{ subjectFrom, idFrom, subject, id string }{
		{"", "", "shop", ""},
		{"header.X-Gitlab-Event", "header.X-Gitlab-Event", "shop.Tag_Push_Hook", "Tag Push Hook"},
		{"body.type or body.data.type", "header.webhook-id", "shop.order.paid", "msg_1"},
		{"", "body.all.0.id", "shop", "7"},
		{"body.data.type", "body.data.n", "shop.order.paid", "12345678901234567890"},
		{"header.x-github-event", "header.X-GitHub-Event", "shop.push", "push"},
	} {
		m, err := webhook.Message(eventlog.HookSpec{Subject: "shop", SubjectFrom: c.subjectFrom, IDFrom: c.idFrom}, delivery)
		if err != nil || m.Subject != c.subject || m.ID != c.id {
			t.Errorf("%+v: got %q, %q, %v", c, m.Subject, m.ID, err)
		}
	}
}
