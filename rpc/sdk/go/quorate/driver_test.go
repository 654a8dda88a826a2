package quorate

import (
	"context"
	"crypto/ecdh"
	"encoding/json"
	"errors"
	"testing"

	"quorate.invalid/sdk/go/api"
)

var anySteps = []Step{json.RawMessage(`{"type":"require_height_below","height":9}`)}

func TestAnInterruptedSubmissionIsSafeToRepeatOnlyWithKeys(t *testing.T) {
	key := Must(GenerateKey(Ed25519))
	for _, options := range [][]SendOption{nil, {IdempotencyKey("a")}} {
		ctx, cancel := context.WithCancel(t.Context())
		_, err := silentClient(t, key, cancel).Account(key).Send(ctx, anySteps, options...)
		expectEqual(t, expectError(t, err, ErrOutcomeUnknown, context.Canceled).RetrySafe, options != nil)

		var client *Client
		client = silentClient(t, key, func() { client.Close() })
		_, err = client.Account(key).SendMany(t.Context(), []Payment{{anySteps, options}, {anySteps, []SendOption{IdempotencyKey("b")}}})
		expectEqual(t, expectError(t, err, ErrOutcomeUnknown, ErrClosed).RetrySafe, options != nil)
		_, err = client.ChainID(t.Context())
		expectEqual(t, expectError(t, err, ErrInterrupted, ErrClosed).Temporary, false)
	}
}

func TestASignerThatBlocksFailsOrPanicsLeavesTheNonceFree(t *testing.T) {
	key := Must(GenerateKey(Ed25519))
	client := silentClient(t, key, func() { t.Error("a transaction was submitted") })
	send := func(ctx context.Context, sign func() error) error {
		signer := &Signer{address: key.Address(), sign: func(context.Context, []byte) (api.KeySignature, error) {
			return api.KeySignature{}, sign()
		}}
		_, err := client.Account(signer).Send(ctx, anySteps)
		return err
	}
	ctx, cancel := context.WithCancel(t.Context())
	blocked := send(ctx, func() error {
		cancel()
		<-t.Context().Done()
		return nil
	})
	expectEqual(t, expectError(t, blocked, ErrInterrupted, context.Canceled).RetrySafe, true)
	locked := errors.New("locked")
	expectError(t, send(t.Context(), func() error { return locked }), ErrSigner, locked)
	expectError(t, send(t.Context(), func() error { panic("broken") }), ErrSigner)
	expectEqual(t, Must(client.Account(key).Prepare(t.Context(), anySteps)).Content.Nonce, 0)
}

func TestAKeyThatFailsItsTestSignatureGetsNoAddress(t *testing.T) {
	key, other := Must(GenerateKey(Ed25519)), Must(GenerateKey(Ed25519))
	_, err := NewCallbackSigner([]byte(key.Address().Hex()), "", other.Sign)
	expectError(t, err, ErrSigner)
	point := Must(ecdh.P256().GenerateKey(nil))
	_, err = NewCallbackSigner(point.PublicKey().Bytes(), Passkey, other.Sign)
	expectError(t, err, ErrSigner)
	expectEqual(t, Must(NewCallbackSigner([]byte(key.Address().Hex()), "", key.Sign)).Address(), key.Address())
}

func TestAStoredPasskeyIsAskedOnlyForItsTransactions(t *testing.T) {
	address := Must(KeyName(Must(ecdh.P256().GenerateKey(nil)).PublicKey().Bytes(), Passkey))
	var challenges [][]byte
	prompt := func(_ context.Context, challenge []byte) (api.KeySignature, error) {
		challenges = append(challenges, challenge)
		return api.KeySignature{}, nil
	}
	signer := Must(NewPasskeySigner(address, prompt))
	expectEqual(t, signer.Address(), address)
	Must(signer.Sign(t.Context(), []byte("message")))
	expectEqual(t, len(challenges), 1)
	expectEqual(t, string(challenges[0]), string(Must(SigningInput(Passkey, []byte("message")))))
	_, err := NewPasskeySigner(Must(GenerateKey(P256)).Address(), prompt)
	expectError(t, err, ErrInvalidInput)
}

func TestZeroValuesAndInvalidTextAreRejected(t *testing.T) {
	key := Must(GenerateKey(Ed25519))
	me := silentClient(t, key, func() { t.Error("a transaction was submitted") }).Account(key)
	for _, option := range []SendOption{IdempotencyKey(""), IdempotencyKey("a\xff"), Sponsor(Address{})} {
		_, err := me.Send(t.Context(), anySteps, option)
		expectError(t, err, ErrInvalidInput)
	}
	for _, amount := range []Amount{{}, {Asset: Native()}, Native().Units(-1)} {
		_, err := me.Transfer(t.Context(), key.Address(), amount, "")
		expectError(t, err, ErrInvalidInput)
	}
	_, err := me.Transfer(t.Context(), Address{}, Native().Units(1), "")
	expectError(t, err, ErrInvalidInput)
	_, err = me.PaymentStatus(t.Context(), "a\xff")
	expectError(t, err, ErrInvalidInput)
	_, err = NewSigner(nil)
	expectError(t, err, ErrInvalidInput)
	_, err = NewClient(Config{URLs: []string{"http://node.invalid"}})
	expectError(t, err, ErrInvalidInput)
}

// A node rejects the empty address. Leaving it out would list all accounts.
func TestAnUnsetAddressDoesNotRemoveAFilter(t *testing.T) {
	expectEqual(t, string(Must(json.Marshal(api.ListTransactionsParams{Account: new(Address)}))), `{"account":""}`)
}

// An errgroup cancels its context with the error of the first call that fails.
func TestAnInterruptionDoesNotTakeOnTheErrorOfAnotherCall(t *testing.T) {
	key := Must(GenerateKey(Ed25519))
	_, invalid := ParseAddress("\xff")
	for kind, cause := range map[ErrorKind]error{ErrInvalidInput: invalid, ErrRejected: newError(ErrRejected, "no funds")} {
		ctx, cancel := context.WithCancelCause(t.Context())
		_, err := silentClient(t, key, func() { cancel(cause) }).Account(key).Send(ctx, anySteps)
		expectEqual(t, errors.Is(err, kind), false)
		expectEqual(t, expectError(t, err, ErrOutcomeUnknown, context.Canceled).RetrySafe, false)
	}
}

// The core ignores a signer that fails to fill a gap in the nonces, and goes on waiting for the payment.
func TestAnIgnoredFailureOfASignerIsNotTheCauseOfALaterError(t *testing.T) {
	client := fakeClient(t, nil)
	ignored := &call{operation: "address", signerError: newError(ErrSigner, "locked")}
	_, err := complete[any](t.Context(), client.driver, ignored)
	expectError(t, err, ErrInvalidInput)
	expectEqual(t, errors.Is(err, ErrSigner), false)
}

func TestAnInterruptedReplacementIsSafeToRepeatOnlyWithoutStepsOrWithAKey(t *testing.T) {
	key := Must(GenerateKey(Ed25519))
	isRetrySafe := func(steps []Step, options ...SendOption) bool {
		ctx, cancel := context.WithCancel(t.Context())
		_, err := silentClient(t, key, cancel).Account(key).Replace(ctx, 0, steps, options...)
		return expectError(t, err, ErrOutcomeUnknown).RetrySafe
	}
	expectEqual(t, isRetrySafe(nil), true)
	expectEqual(t, isRetrySafe(anySteps), false)
	expectEqual(t, isRetrySafe(anySteps, IdempotencyKey("a")), true)
}

func TestOnlyAnInterruptedEthereumSubmissionHasAnUnknownOutcome(t *testing.T) {
	key := Must(GenerateKey(Ed25519))
	for _, test := range []struct {
		method      string
		kind        ErrorKind
		isRetrySafe bool
	}{
		{"eth_call", ErrInterrupted, true},
		{"eth_sendRawTransaction", ErrOutcomeUnknown, true},
		{"eth_sendTransaction", ErrOutcomeUnknown, false},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		request := object{"method": test.method, "params": []object{{"to": key.Address().EVM(), "gas": "0x10000"}}}
		_, err := silentClient(t, key, cancel).Account(key).EthereumRequest(ctx, Must(json.Marshal(request)))
		expectEqual(t, expectError(t, err, test.kind, context.Canceled).RetrySafe, test.isRetrySafe)
	}
}

func TestAnInterruptedErasureHasAnUnknownOutcome(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	client := silentClient(t, Must(GenerateKey(Ed25519)), cancel)
	vault := Must(client.Vault(Node{URL: "http://127.0.0.1:2"}, 0))
	vault.driver.nodes[0].transport = client.driver.nodes[0].transport
	_, err := vault.Collection(testChain).Erase(ctx, testChain)
	expectEqual(t, expectError(t, err, ErrOutcomeUnknown, context.Canceled).RetrySafe, true)
}

func TestAServiceCallHasTheGivenGasLimitOrTheDefault(t *testing.T) {
	key := Must(GenerateKey(Ed25519))
	var signed []string
	signer := &Signer{address: key.Address(), sign: func(_ context.Context, input []byte) (api.KeySignature, error) {
		signed = append(signed, string(input))
		return api.KeySignature{}, errors.New("locked")
	}}
	me := silentClient(t, key, nil).Account(signer)
	for gas, field := range map[uint64]string{0: "", 300_000: `,"gas":300000`} {
		_, err := me.CallService(t.Context(), []byte("a"), gas, IdempotencyKey("a"))
		expectError(t, err, ErrSigner)
		_, err = me.Send(t.Context(), []Step{json.RawMessage(`{"type":"call_service","operation":"61"` + field + "}")}, IdempotencyKey("a"))
		expectError(t, err, ErrSigner)
	}
	expectEqual(t, signed[0] == signed[1] && signed[2] == signed[3] && signed[0] != signed[2], true)
}
