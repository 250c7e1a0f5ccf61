package libraries_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/wait"
)

// sees waits until the journal of testdata/task_versions has as many lines as want, compares them, and empties it.
func (a *celeryApp) sees(want ...string) {
	a.t.Helper()
	var got []string
	wait.Until(a.t, "these have run: "+strings.Join(want, ", "), func() bool {
		text, _ := os.ReadFile(a.path("journal"))
		got = strings.FieldsFunc(strings.ReplaceAll(string(text), "shop.", ""), func(r rune) bool { return r == '\n' })
		return len(got) >= len(want)
	})

	slices.Sort(got)
	if !slices.Equal(got, want) {
		a.t.Fatalf("the journal has %q, want %q", got, want)
	}
	must(a.t, os.Remove(a.path("journal")))
}

func TestEachKindOfTaskIsSentBeforeAndAfterApply(t *testing.T) {
	begin(t)
	a := newCeleryApp(t, interpreter(t), "testdata/task_versions")
	a.start("--slots", "1")
	wait.Until(t, "the executor has its tasks", func() bool { return strings.Contains(a.types("belfry cluster status -o json"), `"tasks"`) })

	// 1. Only the executor has the tasks.
	a.python(`shop.caller.enqueue(); shop.of_celery.delay("ann"); shop.of_django.enqueue("ann")`)
	a.sees("called 1 old", "caller 1 old", "caller 2 old", "of_celery 1 old", "of_django 1 old", "scheduled 1 old")

	// 2. Only apply has the new version. Runs pass the others if they fit the old version, or none.
	a.save("new", "")
	a.apply()
	a.python(`
shop.awaited.enqueue()
shop.model.enqueue(shop.Cart(byShop={"north": [shop.Order(gift=True)]}))
shop.model_of_celery.delay({"gift": True, "extra": 1})
shop.model_of_celery.delay({"extra": 1})
(shop.link.s() | shop.of_celery.s(language="de")).delay()
shop.member.enqueue(shop.Color.green)
shop.typed.enqueue("ann", "bob", language="de")
shop.of_celery.delay("ann", "de")
shop.of_celery.apply_async(["ann"], {"language": "de"}, serializer="pickle")
shop.of_django.enqueue("ann", "de")
shop.typed.enqueue("ann")
shop.of_django.enqueue("ann", typo=1)`)
	a.sees("link 1 old", "model_of_celery 1 old", "of_django 1 old", "typed 1 old")
	wait.Until(t, "nine runs say what they wait for", func() bool {
		return strings.Count(a.types("belfry item list -o json"), "waits for the applied version") == 9
	})

	// 3. The executor follows.
	a.types("if belfry cluster reload --executors typo; then exit 1; fi")
	a.types("belfry cluster reload --executors '*-app'")
	a.sees("awaited 1 new", "member 1 new", "model 1 new", "model_of_celery 1 new", "of_celery 1 new", "of_celery 1 new", "of_celery 1 new", "of_django 1 new", "typed 1 new")

	// 4. Only apply has a rename, and a token has the old name.
	token := strings.TrimSpace(a.types("belfry user token create admin --name web --functions shop.called 2>/dev/null"))
	a.python(`shop.called.using(key="k", after="1h").enqueue()`)

	source := read(t, a.path("shop.py"))
	a.save("shop.py", strings.NewReplacer("called", "renamed", "of_django", "renamed_django").Replace(source))
	a.save("belfry.toml", read(t, a.path("belfry.toml"))+
		`task = [{name = "shop.renamed", was = "shop.called"}, {name = "shop.renamed_django", was = "shop.of_django"}]`)
	a.apply()
	a.python(`shop.renamed.using(key="k", after="1h").enqueue()`)

	a.save("shop.py", source)
	a.python(`
shop.of_django.enqueue("ann").refresh()
shop.os.environ["BELFRY_TOKEN"] = "` + token + `"
assert shop.called.enqueue().cancel()`)
	a.types("belfry audit verify")
}
