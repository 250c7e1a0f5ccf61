package bench

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// openPagePercentMax is the share of a core that an open Timeline may cost the node.
const openPagePercentMax = 5

// BenchmarkOpenPage measures what one tab of Chromium costs a node with BENCH_PAGE_RUNS recent runs, while ten more arrive
// each second. It compares the node's processor time for BENCH_PAGE_SECONDS with that before and after the tab. It fails if
// the Timeline takes more than 5 % of a core.
func BenchmarkOpenPage(b *testing.B) {
	runs := setting.Number(b, "BENCH_PAGE_RUNS", 300_000)
	if runs%api.ManyMax != 0 {
		b.Fatalf("BENCH_PAGE_RUNS is %d: set it to a multiple of %d", runs, api.ManyMax)
	}
	period := time.Duration(setting.Number(b, "BENCH_PAGE_SECONDS", 60)) * time.Second

	useDefaultCollector(b)
	for b.Loop() {
		tab := startBrowser(b)
		p := startWithFunction(b)
		mustAsk(b, p.Conn(), "function.create", fmt.Sprintf(`{"name":"rare","code":%q}`, failingCode), `"id"`)
		runItems(b, p, runs)

		function, err := p.Client(api.Admin).Functions().Get(b.Context(), "f")
		if err != nil {
			b.Fatal(err)
		}

		measure := func(url, shows string) float64 {
			openPage(tab, b, url, shows)
			percentUnderLoad(b, p, period/6) // leaves out the first load of the page
			return percentUnderLoad(b, p, period)
		}

		percentUnderLoad(b, p, period/2) // the store compacts
		before := measure("about:blank", "")
		with := map[string]float64{
			"timeline": measure("http://"+p.HTTP+"/", "in the last 6 h"),
			"runs":     measure("http://"+p.HTTP+"/runs", "follow-up"),
			"health":   measure("http://"+p.HTTP+"/functions", "rare"),
			"stats":    measure("http://"+p.HTTP+"/functions/"+function.ID, "succeeded"),
		}
		without := (before + measure("about:blank", "")) / 2

		b.ReportMetric(without, "without-%")
		for page, percent := range with {
			b.ReportMetric(percent-without, page+"-%")
		}
		if cost := with["timeline"] - without; cost > openPagePercentMax {
			b.Errorf("the Timeline takes %.1f %% of a core, want at most %d %%", cost, openPagePercentMax)
		}
		p.Kill()
	}
	b.ReportMetric(0, "ns/op")
}

// startBrowser returns the context of a tab in headless Chromium.
func startBrowser(b *testing.B) context.Context {
	b.Helper()
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.NoSandbox, chromedp.WindowSize(1280, 900), chromedp.StartTimeout(time.Minute))
	allocator, _ := chromedp.NewExecAllocator(b.Context(), options...)

	tab, cancel := chromedp.NewContext(allocator, chromedp.WithErrorf(func(string, ...any) {})) // they name events that chromedp does not know
	b.Cleanup(cancel)
	if err := chromedp.Do(tab); err != nil {
		b.Fatalf("Chromium does not start, so install it: %v", err)
	}
	return tab
}

// openPage waits for a text, since a broken page or a hidden tab would cost nothing.
func openPage(tab context.Context, b *testing.B, url, text string) {
	b.Helper()
	shows := fmt.Sprintf("!document.hidden && document.body.innerText.includes(%q)", text)
	if err := chromedp.Do(tab, chromedp.Navigate(url), chromedp.Poll[chromedp.Void](shows)); err != nil {
		b.Fatalf("%s does not show %q: %v", url, text, err)
	}
}

// percentUnderLoad lets ten runs start each second, and returns the share of a core that the node takes meanwhile, without
// its workers.
func percentUnderLoad(b *testing.B, p *cluster.Process, period time.Duration) float64 {
	b.Helper()
	const every = 100 * time.Millisecond

	nc := p.Conn()
	defer nc.Close()

	began := time.Now()
	before := processorTimeOf(p.Pid())
	for n := range int(period / every) {
		mustAsk(b, nc, "item.create", item(n, time.Now().UTC().Format(time.RFC3339)), `"id"`)
		time.Sleep(time.Until(began.Add(time.Duration(n+1) * every))) // real processes, real time
	}
	return 100 * (processorTimeOf(p.Pid()) - before).Seconds() / time.Since(began).Seconds()
}
