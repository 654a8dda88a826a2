package quorate

import (
	"context"
	"os"

	"quorate.invalid/sdk/go/api"
	"quorate.invalid/sdk/go/internal/core"
)

const transactionFileBytesMax = 1 << 20

// TransactionFile is a transaction with its signatures so far, as `quorate tx sign` reads it. Calls return changed copies.
type TransactionFile struct {
	Text    string            // The content of the file. Calls read only this field.
	Content api.EncodedTxView // The transaction, its Description, and the Signers whose signatures are valid.
}

// Approval has the signatures that one account has given.
type Approval struct {
	Weight, Threshold uint64          // The total weight of the keys that have signed, and the weight that is needed.
	Signed, Missing   []api.PublicKey // The account's keys that have signed, and its other keys.
}

// Approvals is the state of a transaction file on the chain.
type Approvals struct {
	// Accounts has the accounts that must sign, starting with the sender.
	Accounts []struct {
		Account Address
		Approval
	}
	Void    string          // The reason why the file cannot be committed any more, or "".
	Foreign []api.PublicKey // The keys that may not sign. Nodes reject the file until their signatures are removed.
}

// ParseTransactionFile parses the content of a transaction file.
func ParseTransactionFile(content []byte) (*TransactionFile, error) {
	return offline[*TransactionFile]("read_transaction_file", object{"file": api.Bytes(content)})
}

// LoadTransactionFile reads a transaction file.
func LoadTransactionFile(path string) (*TransactionFile, error) {
	content, err := readFile(path, transactionFileBytesMax)
	if err != nil {
		return nil, err
	}
	return ParseTransactionFile(content)
}

// Save creates or replaces a file.
func (f *TransactionFile) Save(path string) error { return writeFile(path, f.Text, os.Rename) }

// Sign adds a signature without a node. Prefer [Client.Approve], which checks the file first.
func (f *TransactionFile) Sign(ctx context.Context, signer *Signer) (*TransactionFile, error) {
	arguments := object{"file": api.Bytes(f.Text), "signer": signer.Address()}
	return run[*TransactionFile](ctx, &driver{core: core.Shared()}, "sign_transaction_file", arguments, signer)
}

// Attach adds a signature that was made elsewhere, such as by a wallet or a passkey.
func (f *TransactionFile) Attach(signature api.KeySignature) (*TransactionFile, error) {
	return offline[*TransactionFile]("attach_signature", object{"file": api.Bytes(f.Text), "signature": signature})
}

// Merge adds the signatures of another copy of the same transaction.
func (f *TransactionFile) Merge(other *TransactionFile) (*TransactionFile, error) {
	arguments := object{"file": api.Bytes(f.Text), "other": object{"file": api.Bytes(other.Text)}}
	return offline[*TransactionFile]("merge_transaction_files", arguments)
}

// RemoveSignature removes a key's signature. Copies that others hold keep it, so this withdraws no approval.
func (f *TransactionFile) RemoveSignature(key api.PublicKey) (*TransactionFile, error) {
	return offline[*TransactionFile]("remove_signature", object{"file": api.Bytes(f.Text), "key": key})
}

// Prepare signs a transaction for others to sign too. It becomes void if the account sends anything else before it.
func (a *Account) Prepare(ctx context.Context, steps []Step, options ...SendOption) (*TransactionFile, error) {
	return act[*TransactionFile](ctx, a, sending("prepare", steps, options))
}

// Review describes a transaction file for a signer, with the chain's symbols and decimals, and counts its approvals.
func (c *Client) Review(ctx context.Context, file *TransactionFile) (*api.Description, error) {
	return run[*api.Description](ctx, c.driver, "review", object{"file": api.Bytes(file.Text)})
}

// Approvals checks a transaction file against the current nonce, keys and thresholds of its accounts.
func (c *Client) Approvals(ctx context.Context, file *TransactionFile) (*Approvals, error) {
	return run[*Approvals](ctx, c.driver, "approvals", object{"file": api.Bytes(file.Text)})
}

// Approve adds a signature, or fails with [ErrInvalidInput] if the file is void or the key cannot sign for it.
func (c *Client) Approve(ctx context.Context, file *TransactionFile, signer *Signer) (*TransactionFile, error) {
	return run[*TransactionFile](ctx, c.driver, "approve", object{"file": api.Bytes(file.Text), "signer": signer.Address()}, signer)
}

// Submit submits a transaction file, and returns its receipt once it has succeeded. It is safe to repeat this.
func (c *Client) Submit(ctx context.Context, file *TransactionFile) (*Receipt, error) {
	return run[*Receipt](ctx, c.driver, "submit", object{"file": api.Bytes(file.Text)})
}
