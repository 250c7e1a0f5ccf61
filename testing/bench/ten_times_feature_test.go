package bench

import (
	"bytes"
	"encoding/csv"
	"encoding/json/v2"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/wait"
)

// The data sets and the features of BenchmarkTenTimes.

func must(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}

func (s *sizedNode) write(b *testing.B, name, text string) {
	must(b, os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o600))
}

func fillRuns(b *testing.B, s *sizedNode) {
	mustAsk(b, s.Conn(), "function.create", fmt.Sprintf(`{"name":"rare","code":%q}`, failingCode), `"id"`)
	runItems(b, s.Process, s.size)
}

func listEvents(b *testing.B, s *sizedNode) {
	mustContain(b, s.command(b, "audit", "events", "--all", "-o", "json"), `"belfry.item.created"`, s.size)
}

// verifyLog relies on the exit status, which is 0 only for a clean log.
func verifyLog(b *testing.B, s *sizedNode) { s.command(b, "audit", "verify") }

// applyTwice applies a file, and then edits it for applyChanges. In its entries, %[1]d is their number, and %[2]d an hour.
func (s *sizedNode) applyTwice(b *testing.B, name, head, entry string) {
	write := func(hour int) {
		var text strings.Builder
		for n := range s.size {
			fmt.Fprintf(&text, entry, n, hour)
		}
		s.write(b, name, head+text.String())
	}

	write(3)
	s.command(b, "apply", ".")
	write(12) // the size changes too, or Python might use the old bytecode
}

func fillTasks(b *testing.B, s *sizedNode) {
	const task = `
@valstorm.task(retry={"max_attempts": 3})
def bill_%[1]d(order: int, note: str = "") -> int:
    return order + %[2]d
`
	wheel := bytes.TrimSpace(s.command(b, "sdk", b.TempDir()))
	b.Setenv("PYTHONPATH", string(wheel))

	s.write(b, "belfry.toml", "project = 'shop'\napp = 'shop'\n")
	s.applyTwice(b, "shop.py", "import valstorm\n", task)
}

func fillSchedules(b *testing.B, s *sizedNode) {
	const schedule = `
[[trigger]]
name = "Report %[1]d"
function = "f"
cron_schedule = "0 %[2]d 1 1 *"
time_zone = "Europe/Berlin"
data = { shop = %[1]d }
`
	s.applyTwice(b, "belfry.toml", "project = 'shop'\n", schedule)
}

func applyChanges(b *testing.B, s *sizedNode) {
	mustContain(b, s.command(b, "apply", "."), fmt.Sprint(s.size, " updated"), 1)
}

const (
	csvFile      = "invoices.csv"
	workbookFile = "invoices.xlsx"
	remindCode   = "def execute(current_user, invoice: str, customer: str, email: str, amount: float, **kwargs):\n    pass\n"
)

// fillSheets writes the same invoices as CSV and as a workbook, which has true dates and numbers.
func fillSheets(b *testing.B, s *sizedNode) {
	mustAsk(b, s.Conn(), "function.create", fmt.Sprintf(`{"name":"remind","code":%q}`, remindCode), `"id"`)

	book := excelize.NewFile()
	header := []string{"Invoice", "Customer", "Email", "Amount", "Due"}
	must(b, book.SetSheetRow("Sheet1", "A1", &header))
	lines := [][]string{header}

	for n := range s.size {
		invoice := fmt.Sprintf("INV-%06d", n)
		customer := fmt.Sprintf("Müller & Söhne %d", n%977)
		email := fmt.Sprintf("billing%d@example.com", n)
		amount := float64(n*37%100_000) / 100
		due := time.Date(2099, 1, 5, 8, 0, 0, 0, time.UTC).AddDate(0, 0, n%350).Add(time.Duration(n%601) * time.Minute)

		must(b, book.SetSheetRow("Sheet1", fmt.Sprint("A", n+2), &[]any{invoice, customer, email, amount, due}))
		lines = append(lines, []string{invoice, customer, email, fmt.Sprintf("%.2f", amount), due.Format("02.01.2006 15:04")})
	}

	const dateAndTime = 22 // Excelize would show the first of a month without its time
	style, err := book.NewStyle(&excelize.Style{NumFmt: dateAndTime})
	must(b, err)
	must(b, book.SetCellStyle("Sheet1", "E2", fmt.Sprint("E", s.size+1), style))

	var text strings.Builder
	must(b, csv.NewWriter(&text).WriteAll(lines))
	s.write(b, csvFile, text.String())
	must(b, book.SaveAs(filepath.Join(s.dir, workbookFile)))
}

// previewOf sends the request of the web UI.
func previewOf(name string) func(*testing.B, *sizedNode) {
	return func(b *testing.B, s *sizedNode) {
		file, err := os.ReadFile(filepath.Join(s.dir, name))
		must(b, err)

		body, err := json.Marshal(map[string]any{"file": file, "name": "Reminder", "function": "remind", "time_zone": "Europe/Berlin"})
		must(b, err)

		preview, err := postJSON("http://"+s.HTTP+"/api/import-preview", string(body), http.Header{}, wait.Timeout)
		must(b, err)
		mustContain(b, preview, `"state":"new"`, s.size)
	}
}

func createRows(b *testing.B, s *sizedNode) {
	s.command(b, "item", "create-many", csvFile, "--function", "remind", "--time-zone", "Europe/Berlin")
	mustAsk(b, s.Conn(), "item.count", `{}`, counted(s.size))
}

func fillItems(b *testing.B, s *sizedNode) {
	createAll(b, s.Conn(), "reminder", "f", s.size, at(time.Now().AddDate(1, 0, 0), s.size))
}

func moveItems(b *testing.B, s *sizedNode) {
	mustContain(b, s.command(b, "item", "update-many", "--function", "f", "--by", "1h", "--yes"), fmt.Sprint("moved ", s.size), 1)
}

func cancelItems(b *testing.B, s *sizedNode) {
	mustContain(b, s.command(b, "item", "cancel-many", "--function", "f", "--yes"), fmt.Sprint("canceled ", s.size), 1)
}

func fillWaits(b *testing.B, s *sizedNode) {
	mustAsk(b, s.Conn(), "function.create", fmt.Sprintf(`{"name":"steps","code":%q}`, stepsCode), `"id"`)
	s.command(b, "function", "run", "steps", "--data", `{"waits":1}`, "--wait") // starts a worker
}

func runWaits(b *testing.B, s *sizedNode) {
	s.command(b, "function", "run", "steps", "--data", fmt.Sprintf(`{"waits":%d}`, s.size), "--wait")
}

// itemsInGroup makes each group wait for its own concurrency.
const itemsInGroup = 2

func fillGroups(b *testing.B, s *sizedNode) {
	nc := s.Conn()
	createLimit(b, nc, "f", `"group_by":"data.shop","group_concurrency":1`)
	s.command(b, "limit", "pause", "api")
	createAll(b, nc, "sync", "f", itemsInGroup*s.size, at(time.Now(), s.size))
}

func drainGroups(b *testing.B, s *sizedNode) {
	c := s.Client(api.Admin)
	s.command(b, "limit", "resume", "api")

	wait.Until(b, "all items have completed", func() bool {
		time.Sleep(100 * time.Millisecond) // more frequent requests would slow down the node
		return statusOf(b, c).Items[api.Completed] == itemsInGroup*s.size
	})
}
