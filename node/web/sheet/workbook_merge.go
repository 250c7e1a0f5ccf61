package sheet

import (
	"bytes"
	"regexp"

	"github.com/xuri/excelize/v2"
)

var mergedRange = regexp.MustCompile(`mergeCell ref="(\w+):(\w+)"`)

// mergedCells gives each row the value of a cell that spans several rows, such as the date of some appointments.
type mergedCells struct {
	byTop map[int][]merge // by their first line
	open  map[int]merge   // by their column
}

type merge struct {
	column, bottom int
	value          cell
}

// mergedCellsOf reads the XML itself, since Excelize would load the whole sheet.
func mergedCellsOf(sheet []byte) mergedCells {
	m := mergedCells{byTop: map[int][]merge{}, open: map[int]merge{}}

	_, ranges, _ := bytes.Cut(sheet, []byte("mergeCells"))
	for _, corner := range mergedRange.FindAllSubmatch(ranges, -1) {
		left, top, topErr := excelize.CellNameToCoordinates(string(corner[1]))
		_, bottom, bottomErr := excelize.CellNameToCoordinates(string(corner[2]))

		if topErr == nil && bottomErr == nil && bottom > top {
			m.byTop[top] = append(m.byTop[top], merge{column: left - 1, bottom: bottom})
		}
	}
	return m
}

// fill takes the rows in their order. A row without cells of its own stays empty.
func (m mergedCells) fill(line int, cells []cell) []cell {
	if isBlank(cells) {
		return cells
	}

	for column, above := range m.open {
		if above.bottom < line {
			delete(m.open, column)
			continue
		}

		cells = append(cells, make([]cell, max(0, column+1-len(cells)))...)
		cells[column] = above.value
	}

	for _, next := range m.byTop[line] {
		if next.column < len(cells) {
			next.value = cells[next.column]
			next.value.isMerged = true
			m.open[next.column] = next
		}
	}
	return cells
}
