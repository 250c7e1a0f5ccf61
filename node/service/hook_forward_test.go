package service

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
)

func TestADeliveryWaitsForTheNextLeader(t *testing.T) {
	for _, outage := range []time.Duration{api.HookWait - time.Second, api.HookWait + time.Second} {
		synctest.Test(t, func(t *testing.T) {
			c, url := newHookCluster(t)
			defer c.stop()
			log := new(faultyLog)
			c.kill("b")
			c.nodes["former b"] = c.nodes["b"] // so that it stops with the others
			c.start("b", log.faults())

			c.kill("a")
			log.set(func() { log.readErr = errors.New("the stream has no leader either") })
			done := make(chan error, 1)
			go func() {
				_, err := c.deliver(url, paid, "")
				done <- err
			}()
			time.Sleep(outage)
			log.set(func() { log.readErr = nil })
			c.elect("b")

			switch err := <-done; {
			case outage < api.HookWait && err == nil:
				c.hasCreatedItems(1)
			case outage > api.HookWait && api.Is(err, api.Unavailable):
				c.hasCreatedItems(0)
			default:
				t.Errorf("after %v without a leader: got %v", outage, err)
			}
		})
	}
}

func TestADeliveryIsCheckedAgainWhenItsHookChangesMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, url := newBatchCluster(t)
		defer c.stop()
		c.onForward = func(m *nats.Msg, _ int) (bool, bool) {
			if strings.HasSuffix(m.Subject, verbBodyPart) { // the leader has read the hook
				c.must("a", "hook.update", "", `{"id":"shop","description":"changed"}`)
			}
			return true, true
		}

		c.delivers(url, paid+strings.Repeat(" ", bodyPartBytes), "", `{"matched":true,"elements":1}`)
	})
}
