package work_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection/work"
)

func TestTheCausesOfAnErrorCountForItsDoubt(t *testing.T) {
	for name, c := range map[string]struct{ traceback, want string }{
		"a wrapped timeout":       {"requests.exceptions.ReadTimeout: no response\n\nThe above exception was the direct cause:\n", "ReadTimeout"},
		"a member of a group":     {"  +-+--- 1 ---\n    |     await pay()\n    | TimeoutError\n", "TimeoutError"},
		"a lost connection":       {"http.client.RemoteDisconnected: closed\n", "RemoteDisconnected"},
		"a timeout of connecting": {"TimeoutError: timed out\nurllib3.exceptions.ConnectTimeoutError: bank\n", ""},
		"a line of code":          {"    timeout: int = read()\n    |     timeout\n", ""},
		"a field of pydantic":     {"ValidationError: 1 error\ntimeout_seconds\n  Field required\n", ""},
		"a socket of Python 3.9":  {"socket.timeout: timed out\n", "timeout"},
		"a word of the message":   {"KeyError: 'timeout'\n", ""},
	} {
		t.Run(name, func(t *testing.T) {
			failure := &eventlog.Error{Type: "RuntimeError", Traceback: c.traceback + "RuntimeError: not paid"}
			if got := work.DoubtfulType(failure); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
