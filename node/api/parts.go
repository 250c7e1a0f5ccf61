package api

// PartBytesMax bounds the items or messages of one request. It leaves room for the rest of the message.
const PartBytesMax = RequestBytesMax - 4<<10

// Parts splits rows so that each part fits in one item.create_many or message.send_many. size gives the bytes of a row's JSON.
func Parts[Row any](rows []Row, size func(Row) int) [][]Row {
	var parts [][]Row
	begin := 0
	total := 0

	for n, row := range rows {
		needed := size(row) + len(",")
		if n > begin && (n-begin == ManyMax || total+needed > PartBytesMax) {
			parts = append(parts, rows[begin:n])
			begin = n
			total = 0
		}

		total += needed
	}
	return append(parts, rows[begin:])
}
