package csvexport_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/csvexport"
)

func TestWrite(t *testing.T) {
	for result, want := range map[string]string{
		`[{"z":"René","a":null},{"b":{"c":[1]},"z":true}]`: "z,a,b\nRené,,\n" + `true,,"{""c"":[1]}"`,
		`[{"=k":"=1+1","b":"a;@x\n+1"}]`:                   "'=k,b\n'=1+1,a;'@x +1",
		`[{"a":-1,"b":-2.50,"c":"-3","d":"-3+4"}]`:         "a,b,c,d\n'-1,-2.50,-3,'-3+4",
		`[{"a":12345678901234567891,"b":"01234"}]`:         "a,b\n'12345678901234567891,'01234",
	} {
		var file strings.Builder
		err := csvexport.WriteResult(&file, []byte(result))

		if err != nil || file.String() != "\uFEFF"+strings.ReplaceAll(want+"\n", "\n", "\r\n") {
			t.Errorf("%s: got %q, %v, want %q", result, file.String(), err, want)
		}
	}
}

func TestOtherResultsAreRefused(t *testing.T) {
	for _, result := range []string{``, `null`, `[]`, `[{}]`, `[[1]]`, `{"a":{"b":1}}`, `[{"a":1},2]`} {
		var file strings.Builder
		if err := csvexport.WriteResult(&file, []byte(result)); !api.Is(err, api.Invalid) || file.Len() > 0 {
			t.Errorf("%s: got %q, %v, want invalid", result, file.String(), err)
		}
	}
}
