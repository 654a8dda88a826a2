package main

import (
	"context"
	"encoding/json"
	"sync/atomic"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/types"
)

// The result codes of a transfer.
const (
	codeOK uint32 = iota
	codeMalformed
	codeBadSignature
	codeWrongNonce
	codeOverdraft
)

// The mempool accepts this many nonces from an account's next one.
const nonceWindow = 1024

// A block is the effect of some transfers on the committed state.
type block struct {
	state   *store
	changed map[address]account
}

func newBlock(state *store, transfers int) *block {
	return &block{state: state, changed: make(map[address]account, transfers)}
}

func (b *block) account(key address) account {
	if found, ok := b.changed[key]; ok {
		return found
	}
	return b.state.account(key)
}

// apply executes a transfer whose signature is valid. A transfer that fails changes nothing.
func (b *block) apply(tx *transfer) uint32 {
	sender := b.account(tx.sender())
	if tx.nonce() != sender.nonce {
		return codeWrongNonce
	}
	if tx.amount() > sender.balance {
		return codeOverdraft
	}
	b.changed[tx.sender()] = account{balance: sender.balance - tx.amount(), nonce: sender.nonce + 1}
	receiver := b.account(tx.receiver())
	// The sum cannot overflow, because the whole supply fits into a balance.
	receiver.balance += tx.amount()
	b.changed[tx.receiver()] = receiver
	return codeOK
}

// A bank is the ABCI application. Its mempool, consensus and query connections may call it concurrently.
type bank struct {
	abci.BaseApplication
	state      *store
	signatures *verifier
	// The block between FinalizeBlock and Commit, and its transactions.
	pending    *block
	pendingTxs [][]byte
	// The numbers of transactions in blocks since the start.
	applied, failed atomic.Int64
}

// The totals let the benchmark check that a validator has done the work. Info returns them as JSON.
type totals struct {
	Applied  int64 `json:"applied"`
	Failed   int64 `json:"failed"`
	Verified int   `json:"verified"`
}

func newBank(state *store) *bank {
	return &bank{state: state, signatures: newVerifier()}
}

func (app *bank) totals() totals {
	return totals{Applied: app.applied.Load(), Failed: app.failed.Load(), Verified: app.signatures.verified()}
}

func (app *bank) Info(context.Context, *abci.RequestInfo) (*abci.ResponseInfo, error) {
	height, hash := app.state.head()
	data, err := json.Marshal(app.totals())
	return &abci.ResponseInfo{Data: string(data), LastBlockHeight: height, LastBlockAppHash: hash}, err
}

func (app *bank) InitChain(context.Context, *abci.RequestInitChain) (*abci.ResponseInitChain, error) {
	_, hash := app.state.head()
	return &abci.ResponseInitChain{AppHash: hash}, nil
}

// CheckTx compares a transfer with the committed state only, so the mempool needs no recheck after each block.
func (app *bank) CheckTx(_ context.Context, request *abci.RequestCheckTx) (*abci.ResponseCheckTx, error) {
	return &abci.ResponseCheckTx{Code: app.check(parseTransfer(request.Tx))}, nil
}

func (app *bank) check(tx *transfer) uint32 {
	if tx == nil {
		return codeMalformed
	}
	sender := app.state.account(tx.sender())
	switch {
	case tx.nonce() < sender.nonce || tx.nonce()-sender.nonce >= nonceWindow:
		return codeWrongNonce
	case tx.amount() > sender.balance:
		return codeOverdraft
	case !app.signatures.verify(tx)[0]:
		return codeBadSignature
	}
	return codeOK
}

// PrepareProposal leaves a transfer in the mempool if it would fail, for example because gossip has delayed its predecessor.
func (app *bank) PrepareProposal(_ context.Context, request *abci.RequestPrepareProposal) (*abci.ResponsePrepareProposal, error) {
	room := int(request.MaxTxBytes / types.ComputeProtoSizeForTxs([]types.Tx{make([]byte, transferBytes)}))
	trial := newBlock(app.state, len(request.Txs))
	chosen := make([][]byte, 0, len(request.Txs))
	for _, raw := range request.Txs {
		if tx := parseTransfer(raw); tx != nil && len(chosen) < room && trial.apply(tx) == codeOK {
			chosen = append(chosen, raw)
		}
	}
	return &abci.ResponsePrepareProposal{Txs: chosen}, nil
}

func (app *bank) FinalizeBlock(_ context.Context, request *abci.RequestFinalizeBlock) (*abci.ResponseFinalizeBlock, error) {
	txs := make([]*transfer, len(request.Txs))
	for index, raw := range request.Txs {
		txs[index] = parseTransfer(raw)
	}
	isAuthentic := app.signatures.verify(txs...)
	app.pending, app.pendingTxs = newBlock(app.state, len(txs)), request.Txs
	results := make([]*abci.ExecTxResult, len(txs))
	for index, tx := range txs {
		code := codeBadSignature
		if tx == nil {
			code = codeMalformed
		} else if isAuthentic[index] {
			code = app.pending.apply(tx)
		}
		if code == codeOK {
			app.applied.Add(1)
		} else {
			app.failed.Add(1)
		}
		results[index] = &abci.ExecTxResult{Code: code}
	}
	hash, err := app.state.stage(app.pending.changed)
	return &abci.ResponseFinalizeBlock{TxResults: results, AppHash: hash}, err
}

func (app *bank) Commit(context.Context, *abci.RequestCommit) (*abci.ResponseCommit, error) {
	if err := app.state.commit(app.pending.changed); err != nil {
		return nil, err
	}
	app.signatures.forget(app.pendingTxs)
	return &abci.ResponseCommit{}, nil
}
