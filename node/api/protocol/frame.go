package protocol

import (
	"encoding/binary"
	"errors"
	"io"
)

// ContentType is that of a response with frames. A caller that can read frames names it in Accept.
const ContentType = "application/vnd.belfry.frames"

// PayloadBytesMax bounds a frame, and a response without frames. Belfry's responses have a few MB at most.
const PayloadBytesMax = 64 << 20

const headBytes = 5

// Kind says what the payload of a frame is.
type Kind byte

// The kinds of frames.
const (
	Data    Kind = 'D' // a chunk of a backup; an empty one is a heartbeat
	Result  Kind = 'R' // the JSON of the response
	Failure Kind = 'F' // the JSON of an api.ErrorBody
)

// Frame is one part of a response.
type Frame struct {
	Kind    Kind
	Payload []byte
}

// WriteFrame writes one frame.
func WriteFrame(to io.Writer, frame Frame) error {
	head := binary.BigEndian.AppendUint32([]byte{byte(frame.Kind)}, uint32(len(frame.Payload)))
	if _, err := to.Write(head); err != nil {
		return err
	}

	_, err := to.Write(frame.Payload)
	return err
}

// ReadFrame reads one frame. Every error means that the response is incomplete, also io.EOF.
func ReadFrame(from io.Reader) (Frame, error) {
	var head [headBytes]byte
	if _, err := io.ReadFull(from, head[:]); err != nil {
		return Frame{}, err
	}

	kind := Kind(head[0])
	length := binary.BigEndian.Uint32(head[1:])
	known := kind == Data || kind == Result || kind == Failure
	if !known || length > PayloadBytesMax {
		return Frame{}, errors.New("a frame is damaged")
	}

	frame := Frame{Kind: kind, Payload: make([]byte, length)}
	_, err := io.ReadFull(from, frame.Payload)
	return frame, err
}
