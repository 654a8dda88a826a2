package quorate

import (
	"context"
	"encoding/json"
	"iter"

	"quorate.invalid/sdk/go/api"
)

// Statement has the Opening and Closing balances and all Movements of one asset on one account in a period.
type Statement struct {
	api.StatementAnswer
	Verified bool     `json:"verified"` // Whether the statement was verified against the genesis document.
	Unproven []string `json:"unproven"` // The claims that are not proven. Show these wherever you show the statement.
}

// Statement returns a whole statement from a node that keeps history. [Methods.IterStatement] needs less memory.
// A time is a year, month, day or instant in RFC 3339, such as "2026-03". Cursor and Limit are ignored.
func (c *Client) Statement(ctx context.Context, query api.StatementParams) (*Statement, error) {
	return run[*Statement](ctx, c.driver, "statement", object{"params": query})
}

// StatementProofs yields the proof of a statement or, if it is too large for one, the proofs of consecutive periods.
// A proof that reveals payments between other accounts is an error, unless AllowOtherPayments is set.
func (c *Client) StatementProofs(ctx context.Context, query api.StatementParams) iter.Seq2[Proof, error] {
	type part struct {
		Proof Proof
		Rest  *json.RawMessage
	}
	return sequence(func(yield func(Proof) bool) error {
		for rest := any(query); ; {
			next, err := run[part](ctx, c.driver, "statement_part", object{"params": rest})
			if err != nil || !yield(next.Proof) || next.Rest == nil {
				return err
			}
			rest = next.Rest
		}
	})
}

// VerifyStatement verifies the proof of a statement. Check that its account, asset and period are the expected ones.
func (p Proof) VerifyStatement(trust Trust) (*Statement, error) {
	return verify[Statement](p, trust, "verify_statement", nil)
}
