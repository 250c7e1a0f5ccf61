package projection_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// groupOf returns the group of an item with some data, which runs as a user.
func groupOf(groupBy, data string, runner eventlog.UserID) string {
	const id = "sci_0000000000000001"
	s := projection.NewState()
	fold(s,
		event(eventlog.EntityUser, "admin", 1, 1000, &eventlog.UserCreated{Name: "admin"}),
		event(eventlog.EntityUser, "ann", 1, 1000, &eventlog.UserCreated{Name: "Ann B", Fields: eventlog.UserFields{"plan": []byte(`"pro"`), "team": []byte(`{"id":7}`)}}),
		event(eventlog.EntityItem, id, 1, 1000, &eventlog.ItemCreated{ItemSpec: eventlog.ItemSpec{
			RunDateTime: 2000, Function: eventlog.Ref{ID: "fun_a"}, Data: []byte(data), RunningUser: runner,
		}}))
	return s.GroupOf(&projection.Limit{LimitSpec: eventlog.LimitSpec{GroupBy: groupBy}}, id)
}

func TestTheGroupIsTheValueAtThePath(t *testing.T) {
	longest := strings.Repeat("x", projection.GroupBytesMax)
	for _, test := range []struct {
		groupBy, data string
		runner        eventlog.UserID
		want          string
	}{
		{"", `{"shop":"acme"}`, "ann", ""},
		{"data.shop", `{"shop":"acme"}`, "", "acme"},
		{"data.shop", `{"a":{"shop":"inner"},"b":["shop"],"c":"shop","shop":"acme"}`, "", "acme"},
		{"data.shop", `{"sh\u006fp":"\u00fc\""}`, "", `ü"`},
		{"data.shop", `{"shop":5}`, "", "5"},
		{"data.shop", `{"shop":"5"}`, "", "5"},
		{"data.shop", `{"shop":12345678901234567890}`, "", "12345678901234567890"},
		{"data.shop", `{"shop":false}`, "", "false"},
		{"data.shop", `{"shop":[1,"a"]}`, "", `[1,"a"]`},
		{"data.shop", `{"shop":{"id":1}}`, "", `{"id":1}`},
		{"data.shop", `{"shop":"` + longest + `"}`, "", longest},
		{"data.shop", `{"shop":null}`, "", ""},
		{"data.shop", `{"Shop":"acme"}`, "", ""},
		{"data.shop", ``, "", ""},
		{"data.a.b.c", `{"a":{"c":1,"b":{"c":2}}}`, "", "2"},
		{"data.a.b", `{"a":{},"b":1}`, "", ""},
		{"data.a.b", `{"a":"b","b":1}`, "", ""},
		{"data.a.0", `{"a":["x"]}`, "", ""},
		{"user.id", `{}`, "ann", "ann"},
		{"user.name", `{}`, "ann", "Ann B"},
		{"user.plan", `{"plan":"free"}`, "ann", "pro"},
		{"user.team.id", `{}`, "ann", "7"},
		{"user.age", `{}`, "ann", ""},
		{"user.id", `{}`, "gone", ""},
		{"user.id", `{}`, "", "admin"}, // its creator
	} {
		if got := groupOf(test.groupBy, test.data, test.runner); got != test.want {
			t.Errorf("%s of %s as %q is %q, want %q", test.groupBy, test.data, test.runner, got, test.want)
		}
	}
}

func TestLongValuesStayDifferentGroups(t *testing.T) {
	long := strings.Repeat("é", projection.GroupBytesMax)
	of := func(value string) string { return groupOf("data.shop", `{"shop":"`+value+`"}`, "") }
	one, other := of(long+"1"), of(long+"2")
	if one == other || one != of(long+"1") {
		t.Errorf("the groups are %q and %q, want one for each value", one, other)
	}
	if len(one) > projection.GroupBytesMax || !utf8.ValidString(one) || !strings.HasPrefix(one, "ééé") {
		t.Errorf("the group is %q, want the beginning of the value as valid text of at most %d bytes", one, projection.GroupBytesMax)
	}
}
