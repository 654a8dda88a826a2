package quorate

import "quorate.invalid/sdk/go/api"

// Address is an account's address. It prints as quorate1…, and its methods Hex and EVM return its other forms.
// Compare addresses with ==. The zero value is not a valid address.
type Address = api.AccountID

// ParseAddress parses quorate1…, hexadecimal digits or a wallet's 0x….
func ParseAddress(text string) (Address, error) {
	forms, err := offline[struct{ Hex Address }]("address", object{"address": text})
	return forms.Hex, err
}

// KeyName returns the name of a public key in PEM, DER or SEC1 form. Only a SEC1 point and a passkey need the kind.
func KeyName(public []byte, kind KeyKind) (Address, error) {
	return offline[Address]("key_name", object{"public": api.Bytes(public), "kind": optional(kind)})
}

// SigningInput returns the message itself for Ed25519, the digest that an ECDSA key signs, or a passkey's challenge.
func SigningInput(kind KeyKind, message []byte) ([]byte, error) {
	if kind == Ed25519 {
		return message, nil
	}
	return offline[api.Bytes]("signing_input", object{"kind": kind, "message": api.Bytes(message)})
}

// AssetID returns the id that an issuer's asset with this symbol has.
func AssetID(symbol string, issuer Address) (api.AssetID, error) {
	return offline[string]("asset_id", object{"symbol": symbol, "issuer": issuer})
}

// HoldID returns the id of the hold that a step creates in a transaction of the sender.
func HoldID(step Step, sender Address) (api.Word, error) {
	return offline[string]("hold_id", object{"step": step, "sender": sender})
}

// EncodeStep returns the binary encoding of one step.
func EncodeStep(step Step) ([]byte, error) {
	return offline[api.Bytes]("encode_step", object{"step": step})
}

// Encode encodes a transaction with exactly these steps. It takes the options [ValidUntil] and [Sponsor].
func Encode(chain api.ChainID, account Address, nonce uint64, steps []Step, options ...SendOption) (*api.EncodedTxView, error) {
	c := sending("encode", steps, options)
	if c.arguments["idempotency_key"] != nil {
		return nil, newError(ErrInvalidInput, "Encode adds no steps for an idempotency key. Use Account.Prepare")
	}
	c.arguments["chain_id"], c.arguments["account"], c.arguments["nonce"] = chain, account, nonce
	return offline[*api.EncodedTxView](c.operation, c.arguments)
}

// Assemble verifies signatures, and attaches them to the Body that [Encode] returned.
func Assemble(chain api.ChainID, body string, signatures ...api.KeySignature) (*api.AssembledView, error) {
	return offline[*api.AssembledView]("assemble", object{"chain_id": chain, "body": body, "signatures": orEmpty(signatures)})
}

// Decode decodes a signed transaction, and verifies its signatures.
func Decode(chain api.ChainID, transaction []byte) (*api.EncodedTxView, error) {
	return offline[*api.EncodedTxView]("decode", object{"chain_id": chain, "tx": api.Bytes(transaction)})
}
