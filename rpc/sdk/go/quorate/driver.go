package quorate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"slices"
	"time"

	"quorate.invalid/sdk/go/internal/core"
)

type object = map[string]any

// driver performs the effects of a core's tasks.
type driver struct {
	core     *core.Core
	nodes    []*endpoint
	logger   *slog.Logger
	lifetime context.Context
}

// call is one run of an operation.
type call struct {
	operation   string
	arguments   object
	signers     []*Signer
	stake       *core.Stake // It is nil until the call may have submitted something.
	signerError error
}

// run runs an operation that is safe to repeat.
func run[T any](ctx context.Context, d *driver, operation string, arguments object, signers ...*Signer) (T, error) {
	return complete[T](ctx, d, &call{operation: operation, arguments: arguments, signers: signers})
}

// offline runs a short operation that needs no node.
func offline[T any](operation string, arguments object) (T, error) {
	return run[T](context.Background(), &driver{core: core.Shared()}, operation, arguments)
}

// isolated runs an operation that needs no node in a core of its own, because it can take much time or memory.
func isolated[T any](operation string, arguments object) (T, error) {
	own := new(core.Core)
	defer own.Close()
	return run[T](context.Background(), &driver{core: own}, operation, arguments)
}

// complete runs a call to its end, and decodes its result.
func complete[T any](ctx context.Context, d *driver, c *call) (T, error) {
	var result, none T
	if slices.Contains(c.signers, nil) {
		return none, newError(ErrInvalidInput, nilSigner)
	}
	frame, err := d.finish(ctx, c)
	if frame.Done != nil && (c.operation == "send_call" || c.operation == "read_contract") {
		// These results are either "ok" or "error", so that the core can add the decoded revert to an error.
		var outcome struct{ OK, Error json.RawMessage }
		err = json.Unmarshal(frame.Done, &outcome)
		frame.Done, frame.Error = outcome.OK, outcome.Error
	}
	switch {
	case errors.Is(err, core.ErrArgument):
		return none, newError(ErrInvalidInput, "%w", err)
	case err != nil:
		return none, c.abandoned(interrupted(ctx, cmp.Or(d.ended(ctx), err)))
	case frame.Error != nil:
		failure := coreError(frame.Error)
		if failure.Kind == ErrSigner {
			failure.cause = c.signerError
		}
		return none, failure
	case c.operation == "call" && string(frame.Done) == "null":
		return none, newError(ErrUnavailable, "the node's response is empty")
	}
	if err := json.Unmarshal(frame.Done, &result); err != nil {
		return none, c.abandoned(newError(ErrUnavailable, "cannot decode the response: %w", err))
	}
	return result, nil
}

// ended returns an error if the client is closed or the context has ended.
func (d *driver) ended(ctx context.Context) error {
	if d.lifetime != nil && d.lifetime.Err() != nil {
		return ErrClosed
	}
	return ctx.Err()
}

func interrupted(ctx context.Context, cause error) *Error {
	failure := newError(ErrInterrupted, "the call was interrupted: %w", cause)
	failure.Temporary = ctx.Err() != nil
	failure.cause = errors.Join(cause, ctx.Err())
	return failure
}

// abandoned turns an error that the core has not judged into an unknown outcome, if a node may have a submission.
func (c *call) abandoned(failure *Error) *Error {
	if c.stake != nil {
		failure.Kind, failure.RetrySafe = ErrOutcomeUnknown, c.stake.RetrySafe
		failure.Message += ". " + c.stake.Message
	}
	return failure
}

// finish performs a call's effects, and returns its last frame.
func (d *driver) finish(ctx context.Context, c *call) (frame core.Frame, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(cmp.Or(d.lifetime, context.Background()), cancel)
	defer stop()
	task := d.core.NewTask()
	defer func() {
		if frame.Done == nil && frame.Error == nil {
			task.Cancel()
		}
	}()
	frame, err = task.Start(ctx, c.operation, c.arguments)
	for err == nil {
		for _, warning := range frame.Warnings {
			cmp.Or(d.logger, slog.Default()).WarnContext(ctx, warning)
		}
		if frame.Done != nil || frame.Error != nil {
			break
		}
		result, body, failure := d.perform(ctx, c, frame)
		if failure != nil {
			result, body = object{"failure": failure.Error()}, nil
		}
		frame, err = task.Resume(ctx, result, body)
	}
	return frame, err
}

func (d *driver) perform(ctx context.Context, c *call, effect core.Frame) (object, []byte, error) {
	switch {
	case effect.HTTP != nil:
		c.stake = cmp.Or(effect.Stake, c.stake)
		status, body, err := d.nodes[effect.HTTP.Node].post(ctx, effect.HTTP, effect.Body)
		return object{"status": status}, body, err
	case effect.Sign != nil:
		index := slices.IndexFunc(c.signers, func(signer *Signer) bool { return signer.Address().Hex() == effect.Sign.Key })
		signatures, err := c.signers[index].signAll(ctx, effect.Sign.Messages)
		c.signerError = err
		return object{"signatures": signatures}, nil, err
	case effect.ReadFile != "":
		// A link whose target is missing is an error, because a new file would forget the validator sets.
		if _, err := os.Lstat(effect.ReadFile); errors.Is(err, os.ErrNotExist) {
			return object{"missing": true}, nil, nil
		}
		content, err := readFile(effect.ReadFile, effect.BytesMax)
		return object{}, content, err
	case effect.WriteFile != "":
		return object{}, nil, writeFile(effect.WriteFile, string(effect.Body), os.Rename)
	}
	select {
	case <-time.After(time.Duration(effect.SleepMs) * time.Millisecond):
	case <-ctx.Done():
	}
	return object{}, nil, nil
}

// optional turns the zero value into null.
func optional[T comparable](value T) *T {
	var zero T
	if value == zero {
		return nil
	}
	return &value
}

// orEmpty keeps a nil slice from becoming null.
func orEmpty[T any](items []T) []T { return append([]T{}, items...) }

// convert applies a function to each item. The result is never nil.
func convert[From, To any](items []From, function func(From) To) []To {
	converted := make([]To, len(items))
	for index, item := range items {
		converted[index] = function(item)
	}
	return converted
}
