package sheet

import (
	"math"

	"github.com/belfryhq/belfry/node/api"
)

// PreviewBytesMax bounds the file of a preview.
const PreviewBytesMax = 8 << 20

// limits bound the memory of one import.
type limits struct {
	rows, columns, cells int
	unpackedBytes        int64 // of all parts of a workbook
	itemBytes            int   // of all items, each of which repeats the names of the columns
	targets              int   // each costs a request
	advice               string
}

var (
	// previewLimits protect the node and the browser.
	previewLimits = limits{
		rows: 50_000, columns: 500, cells: 1_000_000, unpackedBytes: 50 << 20, itemBytes: 3 * PreviewBytesMax, targets: 200,
		advice: "the web UI imports at most 8 MiB, 50000 rows, 500 columns and 1000000 cells, and a workbook of 50 MiB when it is unpacked: " +
			"split the file, or use belfry item create-many",
	}
	// fileLimits are for the CLI, which bounds the size of a file itself. A small workbook can still grow very large.
	fileLimits = limits{
		rows: math.MaxInt, columns: math.MaxInt, cells: math.MaxInt, unpackedBytes: 500 << 20, itemBytes: math.MaxInt32, targets: math.MaxInt,
		advice: "a workbook may have 500 MiB when it is unpacked, and its items 2 GiB: split the file",
	}
)

func (l limits) exceeded() *api.Error {
	return &api.Error{Code: api.TooLarge, Field: "file", Message: l.advice}
}
