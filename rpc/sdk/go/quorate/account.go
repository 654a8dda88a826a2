package quorate

import (
	"context"
	"encoding/json"
	"slices"

	"quorate.invalid/sdk/go/api"
)

// Step is one instruction of a transaction. The package steps has a type for each.
type Step = api.StepInput

// SendOption is an option of a transaction.
type SendOption struct {
	name      string
	value     any
	coSigners []*Signer
}

// IdempotencyKey names a payment. Of all transactions of an account with one key, at most one succeeds. A repeated call
// returns the original receipt, even in another process. An empty key is an error.
func IdempotencyKey(key string) SendOption { return SendOption{name: "idempotency_key", value: key} }

// ValidUntil sets the last height at which the transaction can be committed. By default, it never expires.
func ValidUntil(height uint64) SendOption { return SendOption{name: "valid_until", value: height} }

// Sponsor sets an account whose quota pays for the transaction. It must sign too.
func Sponsor(address Address) SendOption { return SendOption{name: "sponsor", value: address} }

// CoSigners adds the keys of the sponsor and of other accounts that act in the transaction.
func CoSigners(signers ...*Signer) SendOption { return SendOption{coSigners: signers} }

// Payment is one transaction of [Account.SendMany].
type Payment struct {
	Steps   []Step       // The steps, which take effect together or not at all.
	Options []SendOption // The transaction's options, such as its idempotency key.
}

// Result is the outcome of one [Payment].
type Result struct {
	Receipt *Receipt // The receipt, if the payment has succeeded.
	Err     error    // The error that [Account.Send] would have returned.
}

// Account is an account whose keys the application has. It manages the nonces, and is safe for concurrent use.
type Account struct {
	client  *Client
	address Address
	signers []*Signer
}

// Account returns the account that was created with the signer's key.
func (c *Client) Account(signer *Signer) *Account { return c.AccountAt(signer.Address(), signer) }

// AccountAt returns a multisig account, or one whose keys have changed.
func (c *Client) AccountAt(address Address, signers ...*Signer) *Account {
	return &Account{c, address, slices.Clone(signers)}
}

// Address returns the account's address.
func (a *Account) Address() Address { return a.address }

// act runs a call for an account.
func act[T any](ctx context.Context, a *Account, c *call) (T, error) {
	c.arguments["address"], c.arguments["signers"] = a.address, convert(a.signers, (*Signer).Address)
	c.signers = append(c.signers, a.signers...)
	return complete[T](ctx, a.client.driver, c)
}

// sending returns the call of an operation that takes one transaction.
func sending[S any](operation string, steps []S, options []SendOption) *call {
	c := &call{operation: operation, arguments: object{"steps": orEmpty(steps)}}
	for _, option := range options {
		if option.name != "" {
			c.arguments[option.name] = option.value
		}
		c.signers = append(c.signers, option.coSigners...)
	}
	c.arguments["co_signers"] = convert(c.signers, (*Signer).Address)
	return c
}

// Send sends a transaction, and returns its receipt once it has been committed and has succeeded. Repeat a failed call
// only if the error is RetrySafe, which it always is with an [IdempotencyKey].
//
// Ending the context does not withdraw a transaction. If a node may have it, the error is [ErrOutcomeUnknown].
func (a *Account) Send(ctx context.Context, steps []Step, options ...SendOption) (*Receipt, error) {
	return act[*Receipt](ctx, a, sending("send", steps, options))
}

// Transfer transfers an amount, as [Account.Send] does. The memo is public, and can be empty.
func (a *Account) Transfer(ctx context.Context, to Address, amount Amount, memo string, options ...SendOption) (*Receipt, error) {
	step := object{"type": "transfer", "to": to, "asset": amount.Asset.ID, "amount": amount.Units.String(), "memo": api.Bytes(memo)}
	return act[*Receipt](ctx, a, sending("send", []object{step}, options))
}

// SendMany sends many transactions much faster than [Account.Send], and returns their results in order. Check each one.
// The call itself fails only before anything is sent, or with [ErrOutcomeUnknown] for all payments if it is interrupted.
func (a *Account) SendMany(ctx context.Context, payments []Payment) ([]Result, error) {
	transactions := make([]object, len(payments))
	batch := &call{operation: "send_many", arguments: object{"transactions": transactions}}
	for index, payment := range payments {
		one := sending("send", payment.Steps, payment.Options)
		transactions[index] = one.arguments
		batch.signers = append(batch.signers, one.signers...)
	}
	type outcome struct {
		*Receipt
		Error json.RawMessage
	}
	outcomes, err := act[[]outcome](ctx, a, batch)
	return convert(outcomes, func(one outcome) Result {
		if one.Error != nil {
			return Result{Err: coreError(one.Error)}
		}
		return Result{Receipt: one.Receipt}
	}), err
}

// Replace sends a transaction in place of the pending one with this nonce. Its receipt proves that the other is never
// committed. It fails with [ErrNeverCommitted] if another transaction was committed first. That can be the pending one or
// an earlier attempt at this replacement, so find out which it was before you send the payment again.
func (a *Account) Replace(ctx context.Context, nonce uint64, steps []Step, options ...SendOption) (*Receipt, error) {
	c := sending("replace", steps, options)
	c.arguments["nonce"] = nonce
	return act[*Receipt](ctx, a, c)
}

// Cancel replaces the pending transaction with this nonce by one that pays nothing. An [IdempotencyKey] is cancelled too,
// for good. After any error, the payment may have been made, or may still be.
func (a *Account) Cancel(ctx context.Context, nonce uint64, options ...SendOption) (*Receipt, error) {
	return a.Replace(ctx, nonce, nil, options...)
}

// SkipNonce uses up a nonce with an empty transaction. It returns false if another transaction used it first.
func (a *Account) SkipNonce(ctx context.Context, nonce uint64) (bool, error) {
	return act[bool](ctx, a, &call{operation: "skip_nonce", arguments: object{"nonce": nonce}})
}

// PaymentStatus reports what became of the account's payment with this idempotency key.
func (a *Account) PaymentStatus(ctx context.Context, idempotencyKey string) (*api.TxStatusView, error) {
	return a.client.API.PaymentStatus(ctx, api.PaymentStatusParams{Address: a.address, IdempotencyKey: idempotencyKey})
}

// CallService sends an operation to the chain's service as [Account.Send] does, and returns the reply. A gas limit of 0
// selects the default of the step CallService, which is not an estimate.
func (a *Account) CallService(ctx context.Context, operation []byte, gas uint64, options ...SendOption) ([]byte, error) {
	c := sending("send", []object{{"type": "call_service", "operation": api.Bytes(operation), "gas": optional(gas)}}, options)
	receipt, err := act[*Receipt](ctx, a, c)
	if err != nil {
		return nil, err
	}
	if replies := receipt.Replies(); len(replies) > 0 {
		return replies[0], nil
	}
	return nil, c.abandoned(newError(ErrUnavailable, "the receipt of %s lacks the service's reply", receipt.ID))
}

// EthereumRequest answers one Ethereum JSON-RPC request. It turns eth_sendTransaction into a contract call of this
// account, which has no idempotency key, and passes reads to the client's Ethereum node.
func (a *Account) EthereumRequest(ctx context.Context, request json.RawMessage) (json.RawMessage, error) {
	return act[json.RawMessage](ctx, a, &call{operation: "ethereum_request", arguments: object{"request": string(request)}})
}
