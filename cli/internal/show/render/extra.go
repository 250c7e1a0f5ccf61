package render

// Extra returns the JSON of the extra fields of a line of output, as it follows the text. It is "" without fields.
func Extra(fields []byte) string {
	if len(fields) == 0 {
		return ""
	}
	return "  " + Printable(string(fields))
}
