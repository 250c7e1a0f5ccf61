package command_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// Repeats recognizes a create whose id exists and whose content is the same, also if it is written in another way.
func TestARepeatedCreate(t *testing.T) {
	ann := &eventlog.UserCreated{Name: "ann"}
	s := given("ann", ann, functionID, function())
	// A function from before functions had limits.
	old := &eventlog.FunctionCreated{Name: "f", FunctionSpec: eventlog.FunctionSpec{
		Code: "c", Version: 1, Timeout: api.DefaultTimeout, MemoryLimit: api.DefaultMemoryLimit,
		Retry: eventlog.DefaultRetry(), OnExecutorLoss: eventlog.LossRetry, Pool: api.DefaultPool,
	}}
	later := new(*old)
	later.Version = 7
	stored := &eventlog.ItemCreated{Name: "i", ItemSpec: eventlog.ItemSpec{
		RunDateTime: at, Function: eventlog.Ref{ID: functionID, Name: "an earlier name"}, Data: []byte(`{"b":1,"a":2}`),
	}}
	for name, c := range map[string]struct {
		entity  eventlog.Entity
		first   eventlog.Payload
		user    string
		in      any
		differs string
	}{
		"a function":                         {eventlog.EntityFunction, old, "admin", api.FunctionInput{Name: new("f"), Code: new("c")}, ""},
		"a function in its second life":      {eventlog.EntityFunction, later, "admin", api.FunctionInput{Name: new("f"), Code: new("c")}, ""},
		"a function without variables":       {eventlog.EntityFunction, old, "admin", api.FunctionInput{Name: new("f"), Code: new("c"), Env: &[]string{}}, ""},
		"a function with fresh isolation":    {eventlog.EntityFunction, old, "admin", api.FunctionInput{Name: new("f"), Code: new("c"), Isolation: new("fresh")}, "isolation"},
		"a function with a variable":         {eventlog.EntityFunction, old, "admin", api.FunctionInput{Name: new("f"), Code: new("c"), Env: &[]string{"KEY"}}, "env"},
		"an item with data in another order": {eventlog.EntityItem, stored, "admin", api.ItemInput{Name: new("i"), RunDateTime: new(at.String()), Function: &api.RefInput{IDOrName: "f"}, Data: []byte(`{"a":2,"b":1}`)}, ""},
		"an item that names its creator":     {eventlog.EntityItem, stored, "admin", api.ItemInput{Name: new("i"), RunDateTime: new(at.String()), Function: &api.RefInput{IDOrName: "f"}, RunningUser: &api.RefInput{IDOrName: "admin"}, Data: []byte(`{"a":2,"b":1}`)}, ""},
		"an item with the status Queued":     {eventlog.EntityItem, stored, "admin", api.ItemInput{Name: new("i"), RunDateTime: new(at.String()), Status: new(api.Queued), Function: &api.RefInput{IDOrName: "f"}, Data: []byte(`{"a":2,"b":1}`)}, ""},
		"an item of another user":            {eventlog.EntityItem, stored, "ann", api.ItemInput{Name: new("i"), RunDateTime: new(at.String()), Function: &api.RefInput{IDOrName: "f"}, Data: []byte(`{"a":2,"b":1}`)}, "running_user"},
		"an item with other data":            {eventlog.EntityItem, stored, "admin", api.ItemInput{Name: new("i"), RunDateTime: new(at.String()), Function: &api.RefInput{IDOrName: "f"}}, "data"},
	} {
		t.Run(name, func(t *testing.T) {
			create, err := command.NewCreate(by(c.user), c.entity, request(c.in), "")
			if err != nil {
				t.Fatal(err)
			}
			if got, differs := create.Repeats([]eventlog.Event{{Entity: c.entity, Actor: "admin", Data: c.first}}, s.State); got != (c.differs == "") || strings.Join(differs, " ") != c.differs {
				t.Errorf("Repeats returned %v, and that %q differ, want %q", got, differs, c.differs)
			}
		})
	}
}

// A user name that is taken is refused, also if it is the id of another user.
func TestATakenNameIsRefused(t *testing.T) {
	s := given("bob", &eventlog.UserCreated{Name: "Robert"}, "rob", &eventlog.UserCreated{Name: "bob"})
	create, err := command.NewCreate(by("admin"), eventlog.EntityUser, []byte(`{"id":"third","name":"bob"}`), "")
	if err != nil {
		t.Fatal(err)
	}
	if got := s.decide(create); got != "already_exists" {
		t.Errorf("a second user named bob: got %s, want already_exists", got)
	}
	update := command.Update{By: by("admin"), Entity: eventlog.EntityUser, ID: "admin", Fields: command.ReadBody([]byte(`{"name":"bob"}`))}
	if got := s.decide(update); got != "already_exists" {
		t.Errorf("a user renamed to bob: got %s, want already_exists", got)
	}
}
