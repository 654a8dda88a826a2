package quorate

import (
	"context"
	"os"
	"time"

	"quorate.invalid/sdk/go/api"
)

const requestBytesMax = 32 << 20

// RequestedPayment is a transfer that is made at most once.
type RequestedPayment struct {
	Reference string  // The payment's idempotency key, which is unique among the payer's payments.
	To        Address // The recipient.
	Amount    Amount  // The amount with its asset.
	Memo      string  // Public text or bytes for the recipient.
}

func (p RequestedPayment) arguments() object {
	return object{"reference": p.Reference, "to": p.To, "asset": p.Amount.Asset.ID, "amount": p.Amount.Units.String(), "memo": api.Bytes(p.Memo)}
}

// RequestTerms has the parts of a payment request that approvals and declines do not change.
type RequestTerms struct {
	ID             string        // The request's id.
	Payer          Address       // The account that pays, and whose keys must approve.
	Author         api.PublicKey // The key that created the request.
	ExpiresMs      uint64        `json:"expires_ms"`      // The block time from which the request is void, in Unix milliseconds.
	IsCancellation bool          `json:"is_cancellation"` // Whether the request cancels its references instead of paying them.
}

// PaymentRequest has payments with their approvals so far, as `quorate inbox` reads them. Calls return changed copies.
type PaymentRequest struct {
	RequestTerms
	Text       string   // The content of the file. Calls read only this field.
	References []string // The references that the request pays or cancels.
}

// ReferenceState is the status of a payment's reference on the chain.
type ReferenceState struct {
	State  string // "unused", "paid", "cancelled" or "conflict". A review has "waiting" or "unpaid" in place of "unused".
	Height uint64 // The height of the block in which the payment was made, or 0.
}

// PaymentReview is one payment of a request in words that are safe to print.
type PaymentReview struct {
	ReferenceState
	Reference, To, Amount, Memo string
}

// RequestReview is a payment request in words, with its approvals and its state on the chain.
type RequestReview struct {
	RequestTerms
	Approval
	AsOf
	State             string                            // The state, such as "paid". Only "waiting" and "approved" requests are open.
	Summary, Warnings []string                          // The sentences to show to an approver.
	Totals            []struct{ Amount, Issuer string } // The total of each asset.
	Payments          []PaymentReview                   // The payments, or the references to cancel, in order.
	Declined          []struct{ Key, Reason string }    // The signed objections.
	Verified          bool                              // Whether the state was verified against the genesis document.

	IsOverdue             bool `json:"is_overdue"`              // Whether an open request has expired by this machine's clock.
	SignaturesPerApproval int  `json:"signatures_per_approval"` // The number of signatures that one approval takes.
}

// ParsePaymentRequest parses the content of a request's file, and verifies its signatures.
func ParsePaymentRequest(content []byte) (*PaymentRequest, error) {
	return isolated[*PaymentRequest]("read_payment_request", object{"request": api.Bytes(content)})
}

// LoadPaymentRequest reads a request's file, and verifies its signatures.
func LoadPaymentRequest(path string) (*PaymentRequest, error) {
	content, err := readFile(path, requestBytesMax)
	if err != nil {
		return nil, err
	}
	return ParsePaymentRequest(content)
}

// Save creates or replaces a file.
func (r *PaymentRequest) Save(path string) error { return writeFile(path, r.Text, os.Rename) }

// Merge adds the approvals and declines of another copy of the same request.
func (r *PaymentRequest) Merge(other *PaymentRequest) (*PaymentRequest, error) {
	return isolated[*PaymentRequest]("merge_payment_requests", object{"request": api.Bytes(r.Text), "other": api.Bytes(other.Text)})
}

// TransactionFiles returns the transactions that an approver signs. Each makes up to 21 payments.
func (r *PaymentRequest) TransactionFiles() ([]*TransactionFile, error) {
	return isolated[[]*TransactionFile]("payment_request_files", object{"request": api.Bytes(r.Text)})
}

// RequestPayments creates a request for up to 21,000 payments, which lasts at most 366 days. The account's first key is the
// author. Its signatures must be deterministic, as those of a key file are. It does not approve the request by creating it.
func (a *Account) RequestPayments(ctx context.Context, payer Address, payments []RequestedPayment, lifetime time.Duration) (*PaymentRequest, error) {
	arguments := object{"payer": payer, "payments": convert(payments, RequestedPayment.arguments), "lifetime_ms": lifetime.Milliseconds()}
	return act[*PaymentRequest](ctx, a, &call{operation: "request_payments", arguments: arguments})
}

// RequestCancellation creates a request that cancels the unused references of another for ever, once it is submitted.
func (a *Account) RequestCancellation(ctx context.Context, request *PaymentRequest) (*PaymentRequest, error) {
	return act[*PaymentRequest](ctx, a, &call{operation: "request_cancellation", arguments: object{"request": api.Bytes(request.Text)}})
}

// WithdrawRequest makes a request of this author void. Check the State, because a submission may have been first.
func (a *Account) WithdrawRequest(ctx context.Context, request *PaymentRequest) (*RequestReview, error) {
	return act[*RequestReview](ctx, a, &call{operation: "request_withdraw", arguments: object{"request": api.Bytes(request.Text)}})
}

// WithdrawAllRequests makes all open requests of this author void without their files, and returns their number.
func (a *Account) WithdrawAllRequests(ctx context.Context) (int, error) {
	return act[int](ctx, a, &call{operation: "request_withdraw_all", arguments: object{}})
}

// CarrierRegistrations returns the steps with which an admin lets this account keep count requests open on a permissioned
// chain. Send them in transactions of up to 63 steps.
func (a *Account) CarrierRegistrations(ctx context.Context, count int) ([]Step, error) {
	steps, err := act[[]api.Step](ctx, a, &call{operation: "request_registrations", arguments: object{"count": count}})
	return convert(steps, func(step api.Step) Step { return step }), err
}

// ReviewRequest describes a payment request for its approvers, and reports its state.
func (c *Client) ReviewRequest(ctx context.Context, request *PaymentRequest) (*RequestReview, error) {
	return run[*RequestReview](ctx, c.driver, "request_review", object{"request": api.Bytes(request.Text)})
}

// ApproveRequest adds the approval of one of the payer's keys, which cannot be taken back.
func (c *Client) ApproveRequest(ctx context.Context, request *PaymentRequest, signer *Signer) (*PaymentRequest, error) {
	arguments := object{"request": api.Bytes(request.Text), "signer": signer.Address()}
	return run[*PaymentRequest](ctx, c.driver, "request_approve", arguments, signer)
}

// DeclineRequest adds a signed objection, whose reason has at most 280 bytes. The other keys can still approve.
func (c *Client) DeclineRequest(ctx context.Context, request *PaymentRequest, signer *Signer, reason string) (*PaymentRequest, error) {
	arguments := object{"request": api.Bytes(request.Text), "signer": signer.Address(), "reason": reason}
	return run[*PaymentRequest](ctx, c.driver, "request_decline", arguments, signer)
}

// SubmitRequest submits an approved request. It fails unless the request takes effect completely. It is safe to repeat this.
func (c *Client) SubmitRequest(ctx context.Context, request *PaymentRequest) (*RequestReview, error) {
	return run[*RequestReview](ctx, c.driver, "request_submit", object{"request": api.Bytes(request.Text)})
}

// ReferenceStates reports for each payment whether it was made.
func (c *Client) ReferenceStates(ctx context.Context, payer Address, payments []RequestedPayment) ([]ReferenceState, error) {
	arguments := object{"payer": payer, "payments": convert(payments, RequestedPayment.arguments)}
	return run[[]ReferenceState](ctx, c.driver, "request_reference_states", arguments)
}
