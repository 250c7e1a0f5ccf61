package page_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/network"
	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

// exchange is a request as the browser's network saw it. The page of another site cannot see its status.
type exchange struct {
	url    string
	cookie bool
	status int64
}

// traffic records the requests of a browser.
type traffic struct {
	mu  sync.Mutex
	all map[network.RequestID]exchange
}

func (u *user) watchTraffic() *traffic {
	seen := &traffic{all: map[network.RequestID]exchange{}}
	u.listen(func(event any) {
		switch e := event.(type) {
		case *network.EventRequestWillBeSent:
			seen.change(e.RequestID, func(x *exchange) { x.url = e.Request.URL + e.Request.URLFragment })
		case *network.EventRequestWillBeSentExtraInfo:
			seen.change(e.RequestID, func(x *exchange) { x.cookie = e.Headers["Cookie"] != nil })
		case *network.EventResponseReceivedExtraInfo:
			seen.change(e.RequestID, func(x *exchange) { x.status = e.StatusCode })
		}
	})
	return seen
}

func (s *traffic) change(id network.RequestID, change func(*exchange)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.all[id]
	change(&x)
	s.all[id] = x
}

// answered returns the answered requests whose address has a text.
func (s *traffic) answered(text string) (found []exchange) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, x := range s.all {
		if x.status != 0 && strings.Contains(x.url, text) {
			found = append(found, x)
		}
	}
	return found
}

// foreignRequests is how many requests foreignPage sends.
const foreignRequests = 7

// foreignPage sends requests to the node with the browser's cookies. Their fragments name the page's host.
const foreignPage = `<form method="post" enctype="text/plain" target="answer"><input name='{"id":"form","x":"' value='"}'></form><iframe name="answer"></iframe>
<script>
const at = path => "http://%s" + path + "#from=" + location.hostname, blind = {mode: "no-cors", credentials: "include"}
document.forms[0].action = at("/api/user/create")
document.forms[0].submit()
fetch(at("/api/user/create"), {...blind, method: "POST", body: '{"id":"plain"}'}).catch(() => {})
fetch(at("/api/session"), {...blind, method: "POST", body: '{}'}).catch(() => {})
for (const path of ["/status", "/metrics"]) fetch(at(path), blind).catch(() => {})
for (const path of ["/api/changes", "/api/events"]) new EventSource(at(path), {withCredentials: true})
</script>`

// Browsers send a Strict cookie to all ports of its host. So the node itself must refuse the page on another port.
func TestAnotherSiteCannotUseTheSession(t *testing.T) {
	n := startClosed(t)
	otherPort, otherSite := serveSite(t, fmt.Sprintf(foreignPage, n.HTTP))
	u := visit(t, n.Process, "/cluster")
	u.logIn(api.Admin, n.token)
	u.sees("The node is healthy.")
	u.until("scripts cannot read the cookie", `document.cookie === ""`)
	seen, before := u.watchTraffic(), n.ask("cluster.status", "{}").Stream.LastSeq
	for host, site := range map[string]string{"127.0.0.1": otherPort, "localhost": otherSite} {
		u.run(chromedp.Navigate(site))
		wait.Until(t, "the node has answered all requests from "+host, func() bool { return len(seen.answered("#from="+host)) >= foreignRequests })
		for _, x := range seen.answered("#from=" + host) {
			if x.status != http.StatusUnauthorized && x.status != http.StatusForbidden {
				t.Errorf("%s: got status %d, want a refusal", x.url, x.status)
			}
			if want := site == otherPort; x.cookie != want {
				t.Errorf("%s: the browser sent the cookie: %t, want %t", x.url, x.cookie, want)
			}
		}
	}
	if after := n.ask("cluster.status", "{}").Stream.LastSeq; after != before {
		t.Errorf("the log has grown from %d to %d", before, after)
	}
	u.run(chromedp.Navigate("http://" + n.HTTP + "/cluster"))
	u.sees("The node is healthy.", "Log out")
}
