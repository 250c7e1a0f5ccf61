package page_test

import "testing"

// notePauses keeps the longest timeout that the page sets.
const notePauses = `window.longestPause = 0
window.setTimeout = (set => (act, ms) => { longestPause = Math.max(longestPause, ms ?? 0); return set(act, ms) })(setTimeout); true`

// inflateTimeline makes each timeline report 1,500,000 runs.
const inflateTimeline = `void (window.fetch = (fetch => async (url, init) => {
	const response = await fetch(url, init)
	return url.endsWith("/run/timeline") ? Response.json({...await response.json(), runs: 1500000}) : response
})(fetch))`

func TestOnlyATimelineOfManyRunsRefreshesLessOften(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	u := visit(t, p, "/")
	u.sees("in the last 6 h")

	u.evaluate(notePauses, nil)
	u.fill("Hours before and after now", "1 h")
	u.sees("in the last 1 h")
	u.until("the page pauses for at most 2 s", "longestPause >= 250 && longestPause <= 2000")

	u.evaluate(inflateTimeline, nil)
	u.fill("Hours before and after now", "24 h")
	u.sees("1,500,000 runs")
	u.fill("Hours before and after now", "6 h")
	u.until("the page pauses 30 times as long", "longestPause >= 30 * 250")
}
