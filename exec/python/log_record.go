package python

import (
	"bytes"
	"errors"
	"io"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/exec/wire"
)

// levelWarning is Python's logging.WARNING.
const levelWarning = 30

// logRecord is what a call of Python's logging has besides its text. Printed text has the zero value.
type logRecord struct {
	level int
	extra jsontext.Value // goes to its first line
}

// extra masks the secrets in the names, strings and numbers of extra fields. It returns nil for fields that cannot be stored.
func (m mask) extra(fields jsontext.Value) *jsontext.Value {
	if fields.Kind() != '{' {
		return nil
	}

	var out bytes.Buffer
	decoder := jsontext.NewDecoder(bytes.NewReader(fields), lenient)
	encoder := jsontext.NewEncoder(&out)
	for {
		token, err := decoder.ReadToken()
		if errors.Is(err, io.EOF) {
			return new(jsontext.Value(bytes.TrimSpace(out.Bytes())))
		}

		if err == nil {
			err = encoder.WriteToken(m.token(token))
		}
		if err != nil || encoder.OutputOffset() > wire.ExtraBytesMax {
			return nil
		}
	}
}

func (m mask) token(token jsontext.Token) jsontext.Token {
	text := token.String()
	if token.Kind() == '"' || token.Kind() == '0' && len(m.find(text)) > 0 {
		return jsontext.String(m.text(text))
	}
	return token
}
