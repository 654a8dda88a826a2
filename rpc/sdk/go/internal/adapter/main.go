// Adapter answers the requests of tests/sdk/conformance with the Go SDK.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"os"
	"sync"

	"quorate.invalid/sdk/go/api"
	"quorate.invalid/sdk/go/quorate"
)

type object = map[string]any

// output prints the replies, and collects the SDK's warnings for them.
type output struct {
	slog.Handler
	lock     sync.Mutex
	warnings []string
}

var replies = &output{Handler: slog.NewTextHandler(os.Stderr, nil)}

func (o *output) Handle(_ context.Context, record slog.Record) error {
	o.lock.Lock()
	defer o.lock.Unlock()
	o.warnings = append(o.warnings, record.Message)
	return nil
}

func (o *output) print(reply object) {
	o.lock.Lock()
	defer o.lock.Unlock()
	reply["warnings"], o.warnings = o.warnings, nil
	check(json.NewEncoder(os.Stdout).Encode(reply))
}

func main() {
	slog.SetDefault(slog.New(replies))
	input := json.NewDecoder(os.Stdin)
	input.UseNumber()
	for input.More() {
		var next request
		check(input.Decode(&next))
		replies.print(answer(next))
	}
}

// answer runs a request, whose operation panics with the SDK's first error.
func answer(r request) (reply object) {
	defer func() {
		if cause := recover(); cause != nil {
			reply = errorOf(cause.(error))
		}
	}()
	return object{"ok": operations[r.Op](r)}
}

func must[T any](value T, err error) T { return quorate.Must(value, err) }

func check(err error) any { return must[any](nil, err) }

func each[From, To any](items []From, function func(From) To) []To {
	results := []To{}
	for _, item := range items {
		results = append(results, function(item))
	}
	return results
}

func errorOf(err error) object {
	var failure *quorate.Error
	if !errors.As(err, &failure) {
		panic(err)
	}
	details := object{
		"kind": failure.Kind, "message": failure.Message, "retry_safe": failure.RetrySafe, "temporary": failure.Temporary,
		"reason": nil, "transaction": nil, "revert": nil,
	}
	if failure.Reason != "" {
		details["reason"] = failure.Reason
	}
	if failure.Transaction != nil {
		details["transaction"] = failure.Transaction.Bytes
	}
	if failure.Revert != nil {
		details["revert"] = failure.Revert.Name
	}
	return object{"error": details}
}

func movementsOf(transaction quorate.Committed) []object {
	return each(must(transaction.Movements()), func(one api.Movement) object {
		return object{"from": one.From, "to": one.To, "asset": one.Asset, "units": one.Amount, "memo": string(one.Memo), "reference": one.Reference, "contract": one.Contract}
	})
}

func receiptOf(receipt *quorate.Receipt, err error) object {
	check(err)
	return object{
		"id": receipt.ID, "height": receipt.Height, "nonce": receipt.Transaction.Nonce, "repeated": receipt.Repeated,
		"movements": movementsOf(receipt.Committed),
		"actions":   each(must(receipt.Actions()), func(one api.Action) api.ActionKind { return one.Type }),
	}
}

func statementOf(whole *quorate.Statement, err error) object {
	check(err)
	lines := each(whole.Movements, func(line api.Line) object {
		return object{"credit": line.Credit, "units": line.Amount, "memo": string(line.Memo)}
	})
	return object{"opening": whole.Opening.Balance, "closing": whole.Closing.Balance, "verified": whole.Verified, "lines": lines}
}
