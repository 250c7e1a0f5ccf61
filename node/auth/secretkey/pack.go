package secretkey

import (
	"bytes"
	"compress/flate"
	"encoding/json/v2"
)

// plainFillsMax is how many fills are no longer than their packed form.
const plainFillsMax = 16

// packed returns the patch with Packed in place of many fills. Each reference to a result repeats its whole ciphertext, so
// that must not grow with the number of links in the result.
func (p patch) packed() patch {
	if len(p.Fills) <= plainFillsMax {
		return p
	}

	var out bytes.Buffer
	writer, _ := flate.NewWriter(&out, flate.DefaultCompression) // the level is valid
	_ = json.MarshalWrite(writer, p.Fills)                       // it writes to memory
	_ = writer.Close()

	p.Fills = nil
	p.Packed = out.Bytes()
	return p
}

// unpack undoes packed.
func (p *patch) unpack() error {
	if len(p.Packed) == 0 {
		return nil
	}
	return json.UnmarshalRead(flate.NewReader(bytes.NewReader(p.Packed)), &p.Fills)
}
