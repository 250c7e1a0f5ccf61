package cluster_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const billCode = `import urllib.error, urllib.request
import valstorm

def execute(current_user, url, customer, **kwargs):
    try:
        urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{url}/{customer}", timeout=10).close()
    except urllib.error.HTTPError as e:
        if e.code == 429:
            raise valstorm.Snooze(after=1)
        raise
`

// billingAPI refuses a call if it has taken its number of calls in the last second.
type billingAPI struct {
	url     string
	allowed int

	mu           sync.Mutex
	calls, taken []time.Time
	billed       map[string]bool
}

func newBillingAPI(t *testing.T, perSecond int) *billingAPI {
	a := &billingAPI{allowed: perSecond, billed: map[string]bool{}}
	server := httptest.NewServer(a)
	t.Cleanup(server.Close)
	a.url = server.URL
	return a
}

func (a *billingAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	now := time.Now()
	a.calls = append(a.calls, now)
	if n := len(a.taken); n >= a.allowed && now.Sub(a.taken[n-a.allowed]) < time.Second {
		w.WriteHeader(http.StatusTooManyRequests)
		return
	}
	a.taken, a.billed[r.URL.Path] = append(a.taken, now), true
}

// counts returns how many customers are billed, how many calls were refused, and the most calls in any second.
func (a *billingAPI) counts() (billed, refused, most int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	first := 0
	for n, at := range a.calls {
		for at.Sub(a.calls[first]) >= time.Second {
			first++
		}
		most = max(most, n-first+1)
	}
	return len(a.billed), len(a.calls) - len(a.taken), most
}

// bill creates the function, its limit, and an item for each customer. The customers belong to four shops.
func (a *billingAPI) bill(t *testing.T, c *client.Client, customers int, limit api.LimitInput) {
	t.Helper()
	create(t, c, "bill", billCode)
	limit.Name, limit.Functions = new("billing"), []api.RefInput{{IDOrName: "bill"}}
	must[api.Limit](t)(c.Limits().Create(wait.Context(t), limit))
	inParallel(t, customers, func(n int) error {
		_, err := c.Items().Create(wait.Context(t), api.ItemInput{
			ID: itemID(n), Name: new("bill"), After: new("0s"), Function: &api.RefInput{IDOrName: "bill"},
			Data: fmt.Appendf(nil, `{"url":%q,"customer":%d,"shop":%d}`, a.url, n, n%4),
		})
		return err
	})
}

// waitForBills returns when so many customers are billed. Each one may take as long as one wait.
func (a *billingAPI) waitForBills(t *testing.T, customers int) {
	t.Helper()
	for billed, _, _ := a.counts(); billed < customers; {
		before := billed
		wait.Until(t, "another customer is billed", func() bool {
			billed, _, _ = a.counts()
			return billed > before
		})
	}
}

// A limit and Snooze bill all customers through an API that allows ten calls a second, while a trigger fires each second.
func TestBillingThroughAnAPIWithARate(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	customers, p, mock := setting.Number(t, "LIMIT_CUSTOMERS", 20), cluster.New(t), newBillingAPI(t, 10)
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "tick", "def execute(current_user, **kwargs): pass")
	must[api.Trigger](t)(c.Triggers().Create(wait.Context(t), api.TriggerInput{Name: new("tick"), CronSchedule: new("@every 1s"), Function: &api.RefInput{IDOrName: "tick"}}))
	begun := time.Now()
	mock.bill(t, c, customers, api.LimitInput{Rate: new("10/1s")})
	mock.waitForBills(t, customers)
	took := time.Since(begun)
	waitForItemsToEnd(t, c, customers)

	v := cluster.Judge(t, p.Conn())
	billed, refused, most := mock.counts()
	if done := v.Counts()[string(api.Completed)]; done != customers || refused >= 20 {
		t.Errorf("%d of %d items are Completed after %d refusals, want all and fewer than 20", done, customers, refused)
	}
	t.Logf("%d customers billed in %v with %d refusals and at most %d calls in a second; the trigger ran %d times", billed, took.Round(time.Second), refused, most, len(v.Runs))
}

// No claim exceeds a bound, although the leader is killed and the log stalls. The judge checks the claims. What the API sees
// also depends on the load of the machine, so only make limits judges that.
func TestLimitsKill9OfTheLeader(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const rate, backlog = 20, 1000 // items for each kill: more than can run meanwhile
	kills, m, mock := setting.Number(t, "LIMIT_KILLS", 1), cluster.NewMembers(t, 3), newBillingAPI(t, 1000)
	m.Start()
	r, c := newRoles(t, m), m.Client(api.Admin)
	r.waitSettled()
	mock.bill(t, c, backlog*kills, api.LimitInput{
		Rate: new(fmt.Sprintf("%d/1s", rate)), Concurrency: new(3), GroupBy: new("data.shop"), GroupConcurrency: new(1), GroupRate: new("30/5s"),
	})
	goOn := func() {
		billed, _, _ := mock.counts()
		mock.waitForBills(t, billed+rate)
	}
	for range kills {
		goOn()
		leader := r.leader()
		others := slices.DeleteFunc(slices.Clone(m.Nodes), func(p *cluster.Process) bool { return p == leader })
		others[0].Freeze()
		others[1].Freeze()
		time.Sleep(400 * time.Millisecond) // real processes, real time: the log has no quorum, and the leader stays
		others[0].Thaw()
		others[1].Thaw()
		goOn()
		leader.Kill()
		goOn()
		m.StartOf(leader)
		r.waitSettled()
	}
	v := cluster.Judge(t, m.Conn())
	billed, _, most := mock.counts()
	if v.Openings <= kills || setting.Number(t, "LIMIT_KILLS", 0) > 0 && most > rate+rate/10+1 {
		t.Errorf("after %d kills the log has %d elections, and the API saw %d calls in a second at a rate of %d", kills, v.Openings, most, rate)
	}
	t.Logf("%d kills and stalls, %d customers billed, at most %d calls in a second at a rate of %d; the judge: %v", kills, billed, most, rate, v.Outcome())
}
