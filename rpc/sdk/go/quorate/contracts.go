package quorate

import (
	"cmp"
	"context"
	"encoding/json"

	"quorate.invalid/sdk/go/api"
)

// Contract is a contract, or the ERC-20 token of a linked asset.
//
// Arguments and keys are integers, *big.Int, Booleans, strings, bytes and slices. A struct is a slice or a map. An [Address]
// or a *Contract stands for its Ethereum address, and an [Amount] for its units.
type Contract struct {
	Address api.Address // The Ethereum address.
	ABI     string      // The ABI as JSON.
	Layout  string      // The storage layout as JSON, or "".
}

// Call is the call of a contract's function or constructor.
type Call struct {
	Function string     // The function's name, or its signature to choose an overload. A constructor has none.
	Args     []any      // The arguments.
	Value    api.Amount // The native units to send, by default none.
	Gas      uint64     // The gas limit, by default an estimate.
	Actor    Address    // The account that calls, by default the sender.
}

// Deployment deploys a contract through the CREATE2 factory, which is the constructor's msg.sender.
type Deployment struct {
	Artifact    []byte   // An artifact of Hardhat or Foundry.
	InitCode    []byte   // The init code with its encoded arguments, instead of an artifact.
	Salt        [32]byte // Distinguishes deployments of the same code.
	Constructor Call     // The constructor's arguments, value, gas and actor.
}

// Read selects a function's result or a storage variable.
type Read struct {
	Name   string      // The name of the function or the variable.
	Args   []any       // The function's arguments, or a key for each of the variable's mappings and arrays.
	From   api.Address // The function's msg.sender, by default none.
	Height *uint64     // The block whose state is read, by default the latest.
}

// Decoded is a decoded log or error of a contract.
type Decoded struct {
	Name, Signature string           // The name, such as "Transfer", and the name with the types.
	Args            map[string]Value // The arguments by name, or by position if they have none.
	Text            string           // The name with the arguments, which is safe to print.
}

// NewContract returns the contract at an address. The ABI can be an artifact, and a nil layout is then taken from it.
func NewContract(address api.Address, abi, layout []byte) (*Contract, error) {
	return offline[*Contract]("open_contract", object{"contract": address, "abi": optional(string(abi)), "layout": optional(string(layout))})
}

// Token returns the ERC-20 token of a linked asset.
func (a Asset) Token() (*Contract, error) {
	address, err := offline[string]("asset_address", object{"id": a.ID})
	if err != nil {
		return nil, err
	}
	return NewContract(address, nil, nil)
}

// step returns the call's step. The payee is that of an ERC-20 transfer as it was written, or nil.
func (c Call) step(address api.Address, input string, payee any) Step {
	value := cmp.Or(c.Value, "0")
	step := object{"type": "call_contract", "address": address, "input": input, "payee": payee, "value": value, "gas": optional(c.Gas), "actor": optional(c.Actor)}
	return json.RawMessage(Must(json.Marshal(step)))
}

// Step returns the step that calls a function, for [Account.Send] or [Account.Prepare].
func (c *Contract) Step(call Call) (Step, error) {
	assets := []api.AssetID{}
	for _, argument := range call.Args {
		if amount, isAmount := argument.(Amount); isAmount {
			assets = append(assets, amount.Asset.ID)
		}
	}
	arguments := object{
		"contract": c.Address, "abi": c.ABI, "function": call.Function,
		"arguments": solidity(call.Args, 0), "value": optional(call.Value), "assets": assets,
	}
	encoded, err := offline[struct {
		Input string
		Payee *int
	}]("encode_call", arguments)
	if err != nil {
		return nil, err
	}
	var payee any
	if encoded.Payee != nil {
		payee = call.Args[*encoded.Payee]
		// The Ethereum form of an Address has a checksum, even if the original had none.
		if _, isAddress := payee.(Address); !isAddress {
			payee = solidity(payee, 0)
		}
	}
	return call.step(c.Address, encoded.Input, payee), nil
}

// Step returns the future contract, whose address does not depend on the sender, and the step that deploys it.
func (d Deployment) Step() (*Contract, Step, error) {
	operation, abi := "encode_deployment", d.Artifact
	if d.InitCode != nil {
		if d.Artifact != nil || d.Constructor.Args != nil {
			return nil, nil, newError(ErrInvalidInput, "a deployment with init code takes neither an artifact nor arguments")
		}
		operation, abi = "deployment", []byte("[]")
	}
	encoded, err := offline[struct{ Factory, Input, Address string }](operation, object{
		"artifact": string(d.Artifact), "init_code": api.Bytes(d.InitCode), "salt": api.Bytes(d.Salt[:]),
		"arguments": solidity(d.Constructor.Args, 0), "value": optional(d.Constructor.Value),
	})
	if err != nil {
		return nil, nil, err
	}
	contract, err := NewContract(encoded.Address, abi, nil)
	return contract, d.Constructor.step(encoded.Factory, encoded.Input, nil), err
}

// Logs decodes the logs that this contract emitted in a transaction. It omits the events that the ABI lacks.
func (c *Contract) Logs(transaction Committed) ([]Decoded, error) {
	return offline[[]Decoded]("decode_logs", object{"contract": c.Address, "abi": c.ABI, "events": transaction.Receipt.Events})
}

// Revert decodes the RevertData of an [Error]. It returns nil if neither the ABI nor Solidity defines that error.
func (c *Contract) Revert(data []byte) (*Decoded, error) {
	return offline[*Decoded]("decode_revert", object{"abi": c.ABI, "data": api.Bytes(data)})
}

// Call calls a function, as [Account.Send] does. If the contract reverts, the error's Revert has the reason.
func (a *Account) Call(ctx context.Context, contract *Contract, call Call, options ...SendOption) (*Receipt, error) {
	step, err := contract.Step(call)
	if err != nil {
		return nil, err
	}
	return a.sendCall(ctx, contract, step, options)
}

// Deploy deploys a contract, as [Account.Send] does.
func (a *Account) Deploy(ctx context.Context, deployment Deployment, options ...SendOption) (*Contract, *Receipt, error) {
	contract, step, err := deployment.Step()
	if err != nil {
		return nil, nil, err
	}
	receipt, err := a.sendCall(ctx, contract, step, options)
	return contract, receipt, err
}

func (a *Account) sendCall(ctx context.Context, contract *Contract, step Step, options []SendOption) (*Receipt, error) {
	c := sending("send_call", []Step{step}, options)
	c.arguments["abi"] = contract.ABI
	return act[*Receipt](ctx, a, c)
}

// ReadContract runs a function without a transaction. The result has no proof, unlike that of [Client.Variable].
func (c *Client) ReadContract(ctx context.Context, contract *Contract, read Read) (Value, error) {
	return run[Value](ctx, c.driver, "read_contract", object{
		"contract": contract.Address, "abi": contract.ABI, "function": read.Name,
		"arguments": solidity(read.Args, 0), "from": optional(read.From), "height": read.Height,
	})
}
