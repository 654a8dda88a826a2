package core

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"unicode/utf8"
)

// interpretedBytesMax is the input size above which waiting for the compiler is faster than interpreting.
const interpretedBytesMax = 128 << 10

// ErrArgument marks an argument that cannot be passed to the core.
var ErrArgument = errors.New("invalid argument")

// Frame is an output frame. It has a result, an error or one effect.
type Frame struct {
	Done, Error json.RawMessage
	HTTP        *Request
	SleepMs     int64  `json:"sleep_ms"`
	ReadFile    string `json:"read_file"`
	BytesMax    int    `json:"bytes_max"`
	WriteFile   string `json:"write_file"`
	Sign        *struct {
		Key      string
		Messages []string // The messages to sign, in hexadecimal.
	}
	Stake    *Stake
	Warnings []string
	Body     []byte `json:"-"`
}

// Stake comes with the first request that may submit something. It is the outcome of a task that is abandoned from then on.
type Stake struct {
	Message   string
	RetrySafe bool `json:"retry_safe"`
}

// Request is the effect that posts a frame's body to a node.
type Request struct {
	Node        int
	Path        string
	ContentType string `json:"content_type"`
	TimeoutMs   int64  `json:"timeout_ms"`
}

// Task is one operation. A caller that stops performing its effects must cancel it, so that it frees its nonces.
type Task struct {
	core   *Core
	number uint64
}

// NewTask returns a task that has not started.
func (c *Core) NewTask() Task { return Task{c, c.tasks.Add(1)} }

// Run runs an operation that has no effects, and decodes its result. An error has only the core's message.
func (c *Core) Run(operation string, arguments, result any) error {
	frame, err := c.NewTask().Start(context.Background(), operation, arguments)
	if err != nil {
		return err
	}
	var failure struct{ Message string }
	if json.Unmarshal(frame.Error, &failure) == nil {
		return errors.New(failure.Message)
	}
	return json.Unmarshal(frame.Done, result)
}

// Start runs an operation up to its first effect.
func (t Task) Start(ctx context.Context, operation string, arguments any) (Frame, error) {
	encoded, err := json.Marshal(arguments)
	if err != nil {
		return Frame{}, fmt.Errorf("%w: %w", ErrArgument, err)
	}
	if !isUnicode(reflect.ValueOf(arguments)) {
		return Frame{}, fmt.Errorf("%w: a text is not valid UTF-8", ErrArgument)
	}
	return t.advance(ctx, fmt.Appendf(nil, `"operation":%q,"arguments":%s,"random":%q,`, operation, encoded, rand.Text()), nil)
}

// Resume continues with the result of an effect.
func (t Task) Resume(ctx context.Context, result any, body []byte) (Frame, error) {
	encoded, _ := json.Marshal(result) // An effect's result has only texts, numbers and signatures.
	return t.advance(ctx, fmt.Appendf(nil, `"result":%s,`, encoded), body)
}

// Cancel ends the task. That fails only if the core has stopped, which ends the task too.
func (t Task) Cancel() { _, _ = t.core.exchange(t.number, nil, nil) }

func (t Task) advance(ctx context.Context, members, body []byte) (Frame, error) {
	if len(members)+len(body) > interpretedBytesMax {
		AwaitCompiler(ctx)
	}
	// The context's cause can be another call's error, which must not pass for the outcome of this one.
	if err := ctx.Err(); err != nil {
		return Frame{}, err
	}
	output, err := t.core.exchange(t.number, members, body)
	if err != nil {
		return Frame{}, err
	}
	header, rest, _ := bytes.Cut(output, []byte("\n"))
	frame := Frame{Body: rest}
	err = json.Unmarshal(header, &frame)
	return frame, err
}

// isUnicode checks a value's texts. The JSON encoder replaces invalid bytes, so two idempotency keys could become one.
// Fields with the tag "binary" and strings with their own encoding can hold any bytes.
func isUnicode(value reflect.Value) bool {
	valid := true
	switch value.Kind() {
	case reflect.String:
		return utf8.ValidString(value.String()) || value.Type().Implements(reflect.TypeFor[json.Marshaler]())
	case reflect.Pointer, reflect.Interface:
		return isUnicode(value.Elem())
	case reflect.Map, reflect.Slice, reflect.Array:
		if value.Kind() == reflect.Map || value.Type().Elem().Kind() != reflect.Uint8 {
			for key, item := range value.Seq2() {
				valid = valid && isUnicode(key) && isUnicode(item)
			}
		}
	case reflect.Struct:
		for index := range value.NumField() {
			if field := value.Type().Field(index); field.IsExported() && field.Tag.Get("quorate") != "binary" {
				valid = valid && isUnicode(value.Field(index))
			}
		}
	}
	return valid
}
