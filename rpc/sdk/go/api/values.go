// Package api has the types of the node API's parameters and responses. Decoding accepts the unknown fields, values and
// variants that a newer node can send. An optional parameter with the zero value is left out.
package api

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"math/big"
	"strings"

	"quorate.invalid/sdk/go/internal/core"
)

// AccountID is an account's address. Compare addresses with ==. The zero value is not a valid address.
type AccountID struct{ hex string }

// Hex returns the form that the API uses, which is also the name of the account's first key.
func (a AccountID) Hex() string { return a.hex }

// String returns the form quorate1…, which has a checksum.
func (a AccountID) String() string { return a.form("bech32m") }

// LogValue returns the same form as String.
func (a AccountID) LogValue() slog.Value { return slog.StringValue(a.String()) }

// EVM returns the Ethereum address under which contracts see the account.
func (a AccountID) EVM() Address { return a.form("evm") }

func (a AccountID) form(name string) string {
	forms, _ := addressForms(a.hex) // The zero value has no forms.
	return forms[name]
}

func addressForms(text string) (forms map[string]string, err error) {
	err = core.Shared().Run("address", map[string]any{"address": text}, &forms)
	return forms, err
}

// MarshalText returns the hexadecimal form.
func (a AccountID) MarshalText() ([]byte, error) { return []byte(a.hex), nil }

// UnmarshalText parses hexadecimal digits, quorate1… or a wallet's 0x….
func (a *AccountID) UnmarshalText(text []byte) error {
	if len(text) == 64 && len(bytes.Trim(text, "0123456789abcdef")) == 0 {
		a.hex = string(text)
		return nil
	}
	forms, err := addressForms(string(text))
	a.hex = forms["hex"]
	return err
}

// Amount is a number of an asset's smallest units, in decimal digits.
type Amount string

// BigInt returns the number, or 0 if the text is not one.
func (a Amount) BigInt() *big.Int {
	if units, ok := new(big.Int).SetString(string(a), 10); ok {
		return units
	}
	return new(big.Int)
}

// UnmarshalText accepts 1 to 39 digits.
func (a *Amount) UnmarshalText(text []byte) error {
	if len(text) == 0 || len(text) > 39 || len(bytes.Trim(text, "0123456789")) != 0 {
		return errors.New("an amount must have 1 to 39 digits")
	}
	*a = Amount(text)
	return nil
}

// Bytes is binary data, which is hexadecimal only in JSON.
type Bytes []byte

// MarshalText returns the hexadecimal digits.
func (b Bytes) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, b), nil }

// UnmarshalText parses hexadecimal digits.
func (b *Bytes) UnmarshalText(text []byte) (err error) {
	*b, err = hex.DecodeString(strings.TrimPrefix(string(text), "0x"))
	return err
}

// WordOf converts 32 bytes, such as a hold's digest or preimage.
func WordOf(value [32]byte) Word { return fmt.Sprintf("%#x", value) }

// StepInput is a step to send: a value of the package steps, a [Step], or a [json.RawMessage] in the API's form.
type StepInput interface{ json.Marshaler }

// Union is a decoded value that has one of several variants. Changing its fields does not change its JSON.
type Union struct {
	Type  string // The variant's name, such as "transferred".
	Value any    // A pointer to the variant, such as *TransferredEvent, or nil if this release does not know it.
	raw   json.RawMessage
}

// MarshalJSON returns the JSON from which the value was decoded.
func (u Union) MarshalJSON() ([]byte, error) { return u.raw.MarshalJSON() }

func (u *Union) decode(data []byte, variant func(tag string) any) error {
	var tagged struct{ Type string }
	if err := json.Unmarshal(data, &tagged); err != nil {
		return err
	}
	*u = Union{tagged.Type, variant(tagged.Type), bytes.Clone(data)}
	if u.Value == nil {
		return nil
	}
	return json.Unmarshal(data, u.Value)
}

// Fields has the fields of a private record by name. Printing it shows only their number, but its JSON has the values.
type Fields map[string]FieldValue

// Format hides the names and values.
func (f Fields) Format(out fmt.State, _ rune) { fmt.Fprintf(out, "[%d private fields]", len(f)) }

// LogValue hides the names and values.
func (f Fields) LogValue() slog.Value { return slog.StringValue(fmt.Sprint(f)) }

// FieldValue is the text or the bytes of a private field.
type FieldValue string

// MarshalJSON returns the Base64 form, which suits any bytes.
func (v FieldValue) MarshalJSON() ([]byte, error) {
	return json.Marshal(map[string][]byte{"base64": []byte(v)})
}

// UnmarshalJSON accepts text and the Base64 form.
func (v *FieldValue) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, (*string)(v)) == nil {
		return nil
	}
	var binary struct{ Base64 []byte }
	err := json.Unmarshal(data, &binary)
	*v = FieldValue(binary.Base64)
	return err
}
