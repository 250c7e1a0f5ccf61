package expression_test

import (
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/node/command/expression"
)

func TestAnErrorInAStepSaysWhatToWrite(t *testing.T) {
	outcome := func(text, data string) string {
		c, err := expression.Language{Variables: []string{"data"}}.Condition(text)
		holds := false
		if err == nil {
			holds, err = c.Holds(&expression.Scope{Data: expression.Value([]byte(data)), Budget: new(int)})
		}
		if err != nil {
			return err.Error()
		}
		return fmt.Sprint(holds)
	}
	wantOutcomes(t, outcome, `{"vip":"yes","id":12345678901234567890123,"amount":"500","team lead":{"data":null}}`, map[string]string{
		`true and data.vip`:                  "it is neither true nor false: compare the value, such as data.count > 0…",
		`data.id == 12345678901234567890123`: "a number has too many digits: put it in quotes, and the other side in string()…",
		`data['team lead'].data.note == ''`:  "there is no data['team lead'].data.note: if it may be missing, write (data['team lead'].data?.note ?? '')",
		`data.amount > 100`:                  "invalid operation: string > int: convert the value with string(), int() or float()",

		`string(data.id) == '12345678901234567890123'`: "true",
		`(data['team lead'].data?.note ?? '') == ''`:   "true",
		`int(data.amount) > 100`:                       "true",
	})
}
