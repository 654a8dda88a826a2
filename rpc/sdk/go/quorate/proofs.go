package quorate

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"os"

	"quorate.invalid/sdk/go/api"
)

const (
	genesisBytesMax = 32 << 20
	// proofBytesMax is the size limit of a disclosure. The core applies a lower one to other proofs.
	proofBytesMax = 256 << 20
)

// Trust is the starting point from which proofs are verified.
type Trust struct {
	GenesisFile string // The path of the genesis document.
	Genesis     []byte // The genesis document itself, instead of its path.
	Checkpoint  string // An optional recent validator set (EPOCH:HASH), which protects against stolen keys of earlier epochs.
}

func (t Trust) arguments(needsGenesis bool) (arguments object, err error) {
	switch {
	case t.GenesisFile != "" && t.Genesis != nil:
		err = newError(ErrInvalidInput, "set only one of Trust.GenesisFile and Trust.Genesis")
	case t.GenesisFile != "":
		t.Genesis, err = readFile(t.GenesisFile, genesisBytesMax)
	case t.Genesis == nil && needsGenesis:
		err = newError(ErrInvalidInput, "cannot verify without the genesis document. Set Trust.GenesisFile or Trust.Genesis")
	}
	arguments = object{"trusted_checkpoint": optional(t.Checkpoint)}
	if t.Genesis != nil {
		arguments["genesis"] = api.Bytes(t.Genesis)
	}
	return arguments, err
}

// Proof is the content of a proof file, as `quorate proof verify` reads it. Convert it to a string to see it.
type Proof string

// AsOf identifies the block that a result refers to.
type AsOf struct {
	Height      uint64 // The block's height.
	TimestampMs uint64 `json:"timestamp_ms"` // The block's time, in Unix milliseconds.
}

// Verified is the content of a valid proof. Check that its request is the one that you expect.
type Verified struct {
	AsOf
	Method string          // The request's method.
	Params json.RawMessage // The request's parameters.
	Value  json.RawMessage // The proven response, which the method's type in the package api decodes.
}

// Prove calls a method, such as "account" with [api.AccountParams] or "tx" with [api.TxParams], and returns the response as a proof.
func (c *Client) Prove(ctx context.Context, method string, params any) (Proof, error) {
	return run[Proof](ctx, c.driver, "proof", object{"method": method, "params": params})
}

// LoadProof reads a proof file, without verifying it.
func LoadProof(path string) (Proof, error) {
	content, err := readFile(path, proofBytesMax)
	return Proof(content), err
}

// Save creates or replaces a file. Only the owner can read it.
func (p Proof) Save(path string) error {
	return writeFile(path, string(p), os.Rename)
}

// Format prints only the size, because a disclosure contains private fields.
func (p Proof) Format(out fmt.State, _ rune) { fmt.Fprintf(out, "[proof of %d bytes]", len(p)) }

// LogValue logs only the size.
func (p Proof) LogValue() slog.Value { return slog.StringValue(fmt.Sprint(p)) }

// Verify verifies the proof without a node, or fails with [ErrUnverified].
func (p Proof) Verify(trust Trust) (*Verified, error) {
	return verify[Verified](p, trust, "verify_proof", nil)
}

func verify[T any](proof Proof, trust Trust, operation string, more object) (*T, error) {
	arguments, err := trust.arguments(true)
	if err != nil {
		return nil, err
	}
	maps.Copy(arguments, more)
	arguments["proof"] = api.Bytes(proof)
	return isolated[*T](operation, arguments)
}
