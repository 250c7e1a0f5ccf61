package page_test

import "testing"

// itemsAreLeft answers more deletions with a timeout than a request has retries.
const itemsAreLeft = `{
	const send = fetch
	let requests = 0
	window.fetch = async (url, request) => String(url).endsWith("/rule/delete") && requests++ < 5
		? Response.json({ error: { code: "timeout", field: "open", message: "not yet" } }, { status: 504 })
		: send(url, request)
}; true`

func TestDeletingARuleContinuesWhileItemsAreLeft(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	rule := createRule(t, c, `{"name": "Paid", "function": "greets", "subject": "orders.paid"}`)

	u := visit(t, p, "/rules/"+rule.ID)
	u.click("Delete…")
	u.evaluate(itemsAreLeft, new(bool))
	u.click("Delete")
	u.hears("Paid is deleted")
}
