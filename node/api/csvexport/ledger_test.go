package csvexport_test

import (
	"encoding/csv"
	"errors"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/csvexport"
)

// export writes the pages. A failure, unless it is nil, follows them.
func export(t *testing.T, failure error, pages ...api.Ledger) string {
	t.Helper()
	var file strings.Builder
	err := csvexport.WriteLedger(&file, func(yield func(api.Ledger, error) bool) {
		for _, page := range pages {
			yield(page, nil)
		}
		if failure != nil {
			yield(api.Ledger{}, failure)
		}
	})
	if !errors.Is(err, failure) {
		t.Fatalf("got the error %v, want %v", err, failure)
	}
	return file.String()
}

func TestWhatUsersTypeStaysText(t *testing.T) {
	for typed, want := range map[string]string{
		"=1+1": "'=1+1", "+1": "'+1", "-1": "'-1", "@SUM(A1)": "'@SUM(A1)", "＝1": "'＝1",
		"\t=1": "' =1", "a;=1;+2": "a;'=1;'+2", `a;"=1"`: `a;'"=1"`, "a\r\n=1": "a  =1",
		`Zoë, "a-b" = c`: `Zoë, "a-b" = c`,
	} {
		file := export(t, nil, api.Ledger{Rows: []api.LedgerRow{{By: "ann", Note: typed}}, Names: map[string]string{"ann": typed}})

		lines, err := csv.NewReader(strings.NewReader(file)).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		if due := lines[4]; due[7] != want || due[16] != want {
			t.Errorf("%q becomes %q, want %q as name and note", typed, due, want)
		}
	}
}

func TestTotalsAndSealCoverAllPages(t *testing.T) {
	twice := []api.LedgerRun{{Status: "Completed"}, {Status: "Completed"}}
	file := export(t, nil,
		api.Ledger{Seal: "9:aa", Totals: &api.LedgerTotals{Rows: 1}, Unknown: &api.LedgerPeriod{From: 1000, To: 2000}, Rows: []api.LedgerRow{{Outcome: "completed", Runs: twice}}},
		api.Ledger{Seal: "11:bb", Hidden: []string{"rows.note"}},
		api.Ledger{Seal: "10:cc", Rows: []api.LedgerRow{{Outcome: "rerun"}, {Outcome: "failed", Missing: true}}},
	)

	filled := strings.Join(strings.FieldsFunc(file, func(r rune) bool { return r == ',' }), " ")
	for _, want := range []string{
		"unknown 1970-01-01T00:00:02.000Z", "hidden rows.note", "completed 2 times", "total failed 1",
		"summary rows 3", "summary succeeded 2", "summary missing 1", "summary duplicated 1", "seal 11 11:bb",
	} {
		if !strings.Contains(filled, want) {
			t.Errorf("the file is missing %q:\n%s", want, file)
		}
	}
}

func TestAnIncompleteFileHasNeitherTotalsNorSeal(t *testing.T) {
	failure := errors.New("the node has stopped")
	if file := export(t, failure); file != "" {
		t.Errorf("without a page, the file is %q", file)
	}

	if file := export(t, failure, api.Ledger{Seal: "9:aa"}); strings.Contains(file, "9:aa") || strings.Contains(file, "total") {
		t.Errorf("the file looks complete:\n%s", file)
	}
}
