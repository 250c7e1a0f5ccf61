package cluster

import (
	"net/http"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/testing/wait"
)

// Readiness waits until /readyz says that the node is ready, as a load balancer does. Then it sends one request without
// a retry, for the judge's property N4. The request is a strong read, which the node answers only if it can store a commit.
func (p *Process) Readiness() check.Readiness {
	p.t.Helper()
	client := &http.Client{Timeout: wait.Timeout, Transport: &http.Transport{DisableKeepAlives: true}}
	succeeded := func(answer *http.Response, err error) bool {
		return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
	}
	base := "http://" + p.HTTP
	wait.Until(p.t, "/readyz says that the node is ready", func() bool {
		return succeeded(client.Get(base + "/readyz")) //nolint:bodyclose // succeeded closes it
	})
	r := check.Readiness{Node: p.HTTP, At: time.Now(), Ready: true}
	r.Served = succeeded(client.Post(base+"/api/user/count", "application/json", strings.NewReader(`{"strong": true}`))) //nolint:bodyclose // likewise
	return r
}
