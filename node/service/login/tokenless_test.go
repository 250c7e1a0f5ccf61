package login_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/login"
)

func TestALastingClientStaysListedAmongManyShortOnes(t *testing.T) {
	gate := login.New(login.Config{})
	gate.NoteTokenless(api.DoorNATS, "10.0.0.1:1", "mailer", func() bool { return true })
	gate.NoteTokenless(api.DoorNATS, "10.0.0.1:2", "mailer", func() bool { return false })
	for n := range 500 {
		gate.NoteTokenless(api.DoorHTTP, "10.0.0.2:1", fmt.Sprint("script ", n), nil)
	}
	listed := gate.Tokenless()
	if len(listed) != 50 || !slices.ContainsFunc(listed, func(c api.Tokenless) bool { return c.Name == "mailer" && c.Connected }) {
		t.Errorf("got %v, want 50 clients with the connected mailer", listed)
	}
}
