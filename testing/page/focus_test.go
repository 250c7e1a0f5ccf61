package page_test

import (
	"fmt"
	"testing"
)

// hasFocus waits until the focus is on an element that matches a selector and begins with a text.
func (u *user) hasFocus(selector, text string) {
	u.t.Helper()
	u.until(fmt.Sprintf("the focus is on %s %q", selector, text),
		fmt.Sprintf(`document.activeElement.matches(%q) && document.activeElement.textContent.startsWith(%q)`, selector, text))
}

func TestTheFocusFollowsTheNavigation(t *testing.T) {
	p, c := startNode(t)
	createGreets(t, c)
	createItems(t, c, "Later", 101, "2100-01-01T00:00:00Z")
	createRule(t, c, `{"name": "Follow up", "subject": "lead", "function": "greets"}`)

	u := visit(t, p, "/items")
	u.sees("Next page")
	u.press("Tab")
	u.hasFocus("a", "Skip to the content")
	u.screenshot("skip")
	u.press("Enter", "Tab")
	u.hasFocus("main button", "")

	u.click("Next page")
	u.hasFocus("h1", "Scheduled items")

	// A filter keeps the focus.
	u.press("/")
	u.write("nothing")
	u.sees("No item matches")
	u.hasFocus("[type=search]", "")

	u.click("Rules")
	u.hasFocus("h1", "Rules")
	u.sees("Follow up")
	u.press("j", "Enter")
	u.hasFocus("h1", "Follow up")

	// A form takes the focus, and gives it back.
	u.press("e")
	u.hasFocus(".field", "Name")
	u.screenshot("opened by a key")
	u.press("Tab")
	u.hasFocus("[name=name]", "")
	u.click("Cancel")
	u.click("Change")
	u.hasFocus("[name=name]", "")
	u.click("Cancel")
	u.hasFocus("h1", "Follow up")

	u.click("Delete…")
	u.hasFocus("dialog button", "Keep it")
	u.press("Ctrl Enter")
	u.hasFocus("h1", "Rules")

	u.press("Ctrl k")
	u.fill("A name, a key", "Cluster")
	u.press("Enter")
	u.hasFocus("h1", "Cluster")
}
