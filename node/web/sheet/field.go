package sheet

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/jsonsplit"
)

// Columns of items: fields, of which data and retry hold JSON, and data.KEY for the argument KEY.
const (
	columns    = " name description run_date_time after key again time_zone function automation running_user priority status id data retry start_within "
	dataColumn = "data."
	dueField   = "run_date_time"
)

// fieldName returns the name that the API gives a field, from "Run Date Time" and the like.
func fieldName(written string) string {
	return strings.ReplaceAll(strings.ToLower(strings.TrimSpace(written)), " ", "_")
}

func isColumn(name string) bool {
	return !strings.Contains(name, " ") && strings.Contains(columns, " "+name+" ")
}

func isArgument(field string) bool { return strings.HasPrefix(field, dataColumn) }

// checkField checks a field that the user has named in a choice of the Import.
func checkField(choice, field string) error {
	if isColumn(field) || strings.HasPrefix(field, dataColumn) && field != dataColumn {
		return nil
	}
	return api.Errorf(api.Invalid, choice, "there is no field %.60q: use a field of an item, or data.%.60[1]s for an argument", field)
}

// exactFields reads a header that names fields, which may be in upper case. Keys are case-sensitive, so DATA.TO is an error:
// a program that writes all names in capitals may mean data.to.
func exactFields(header sheetRow) ([]string, error) {
	line := header.line
	namesFields := slices.ContainsFunc(header.cells, func(c cell) bool { return isColumn(fieldName(c.text)) })

	fields := make([]string, len(header.cells))
	for n, head := range header.cells {
		field := fieldName(head.text)
		prefix, key, hasDot := strings.Cut(head.text, ".")

		switch {
		case hasDot && prefix == "DATA" && key == strings.ToUpper(key) && key != strings.ToLower(key):
			return nil, errFile("line %d: there is no field %q: write data.%s or data.%s, as the function names the argument", line, head.text, strings.ToLower(key), key)
		case hasDot && strings.EqualFold(prefix+".", dataColumn):
			field = dataColumn + key
		case field == "", isColumn(field):
		case namesFields:
			return nil, errFile("line %d: there is no field %q: remove the column, or name it data.%[2]s if it is an argument, or choose its field with --column", line, head.text)
		default:
			return nil, errFile("line %d: there is no field %q: the first line names the fields name, run_date_time, function and so on, and arguments as data.KEY, unless you add --function and --column", line, head.text)
		}

		if field != "" && slices.Contains(fields[:n], field) {
			return nil, errFile("line %d: two columns are named %s: remove one", line, field)
		}
		fields[n] = field
	}
	return fields, nil
}

// itemOf makes an item of the cells that set its fields.
func itemOf(cells fieldCells) (jsontext.Value, error) {
	item := make(object, 0, usualMembers)
	data := make(object, 0, len(cells))

	for _, c := range cells {
		text := c.textFor(c.field)

		switch {
		case !utf8.ValidString(c.field) || !utf8.ValidString(text): // only a flag can have such bytes
			return nil, api.Errorf(api.Invalid, "", "the value of %.60q is not UTF-8: correct it", c.field)
		case isArgument(c.field):
			data = append(data, member{c.key(), quote(text)})
		case c.field == "retry" && strings.Trim(text, "0123456789") == "":
			attempts := jsontext.Value(cmp.Or(strings.TrimLeft(text, "0"), "0"))
			item.set(c.field, object{{"max_attempts", attempts}}.json())
		case (c.field == "data" || c.field == "retry") && jsontext.Value(text).IsValid():
			item.set(c.field, encode(jsontext.Value(text)))
		default:
			item.set(c.field, quote(text)) // Belfry checks it
		}
	}

	if len(data) > 0 {
		if err := addJSON(&data, cells.get("data").text); err != nil {
			return nil, err
		}
		item.set("data", data.sorted().json())
	}
	return item.sorted().json(), nil
}

// addJSON adds the arguments in the cell of the column data.
func addJSON(data *object, text string) error {
	if text == "" {
		return nil
	}

	var more map[string]jsontext.Value
	if json.Unmarshal([]byte(text), &more) != nil {
		return api.Errorf(api.Invalid, "data", "data must be a JSON object, not %.200s", text)
	}

	for _, argument := range *data {
		if more[argument.name] != nil {
			return api.Errorf(api.Invalid, "data", "%q is in data and in a column of its own: remove one", argument.name)
		}
	}

	for key, value := range more {
		*data = append(*data, member{key, encode(value)})
	}
	return nil
}

// plain gives the fields of an item their names and forms in the API, and reports whether it has changed some. Other
// programs write "Run Date Time", and 1.0 or "1" for the priority 1.
func plain(fields *object) (changed bool) {
	var renamed []string
	for _, field := range *fields {
		if name := fieldName(field.name); name != field.name && isColumn(name) && !fields.has(name) {
			fields.set(name, fields.get(field.name))
			renamed = append(renamed, field.name)
		}
	}

	for _, name := range renamed {
		fields.remove(name)
		changed = true
	}

	written := fields.get("priority")
	if written == nil {
		return changed
	}

	priority := cmp.Or(jsonsplit.Text(written), string(written)) // some programs write all values as text
	if number, err := strconv.ParseFloat(priority, 64); err == nil && math.Abs(number) <= api.PriorityMax {
		short := jsontext.Value(strconv.AppendFloat(nil, number, 'f', -1, 64))
		if string(short) != string(written) {
			fields.set("priority", short)
			changed = true
		}
	}
	return changed
}
