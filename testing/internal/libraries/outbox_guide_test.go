package libraries_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
)

// playAlembicGuide follows outbox.md in a database without models. The next generated migration must drop only the table orders.
func playAlembicGuide(t *testing.T, a *celeryApp, db *postgres) {
	t.Helper()
	page := examples.Page(t, "outbox.md")
	fromGuide := func(start string) string { return regexp.MustCompile(regexp.QuoteMeta(start) + ".*").FindString(page) }
	edit := func(file, pattern, replacement string) {
		a.save(file, regexp.MustCompile(pattern).ReplaceAllLiteralString(read(t, a.path(file)), replacement))
	}

	a.types("python3 -m alembic init migrations")
	edit("alembic.ini", `sqlalchemy.url = .*`, "sqlalchemy.url = "+db.database("alembic"))
	edit("migrations/env.py", `target_metadata = None`, "import sqlalchemy\ntarget_metadata = sqlalchemy.MetaData()")
	a.save("migrations/versions/first.py", strings.Join([]string{
		"from alembic import op", fromGuide("from valstorm import"),
		"revision = 'first'", "down_revision = None",
		"def upgrade(): " + fromGuide("op.execute("),
	}, "\n"))

	a.types("python3 -m alembic upgrade head && python3 -m alembic revision --autogenerate --rev-id second -m next")

	generated := read(t, a.path("migrations/versions/second_next.py"))
	if strings.Contains(generated, "belfry_outbox") || !strings.Contains(generated, "drop_table('orders')") {
		t.Errorf("the next migration must drop only the table orders:\n%s", generated)
	}

	// The guide's filter works without the import.
	edit("migrations/versions/first.py", `from valstorm .*`, "")
	edit("migrations/env.py", `connection=connection,`, "connection=connection, "+fromGuide("include_name="))
	a.types("python3 -m alembic upgrade head && python3 -m alembic check")
}
