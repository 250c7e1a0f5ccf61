package python

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"

	"github.com/belfryhq/belfry/exec/wire"
)

// levelWarning is Python's logging.WARNING.
const levelWarning = 30

// logRecord is what a call of Python's logging has besides its text. Printed text has the zero value.
type logRecord struct {
	level int
	extra jsontext.Value // goes to its first line
}

// maskExtra masks the secrets in the names, strings and numbers of extra fields. It returns nil for fields that cannot be stored.
func maskExtra(m mask, fields jsontext.Value) *jsontext.Value {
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
			err = encoder.WriteToken(maskToken(m, token))
		}
		if err != nil || encoder.OutputOffset() > wire.ExtraBytesMax {
			return nil
		}
	}
}

func maskToken(m mask, token jsontext.Token) jsontext.Token {
	text := token.String()
	if token.Kind() == '"' || token.Kind() == '0' && len(m.Find(text)) > 0 {
		return jsontext.String(m.Text(text))
	}
	return token
}
