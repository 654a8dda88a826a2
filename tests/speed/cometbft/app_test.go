package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/stretchr/testify/require"
)

var small = workload{accounts: 6, connections: 2, transfers: 9}

// start returns an application with the genesis state of the small workload, and that workload's directory.
func start(t *testing.T) (*bank, string) {
	directory := filepath.Join(t.TempDir(), "workload")
	require.NoError(t, small.write(directory))
	return open(t, directory), directory
}

func open(t *testing.T, directory string) *bank {
	state, err := openStore(directory)
	require.NoError(t, err)
	t.Cleanup(func() { state.database.Close() })
	return newBank(state)
}

func pay(sender, receiver int, nonce, amount uint64) []byte {
	return signTransfer(keyOf(sender), addressOf(keyOf(receiver)), nonce, amount)[:]
}

func checkTx(t *testing.T, app *bank, tx []byte) uint32 {
	response, err := app.CheckTx(t.Context(), &abci.RequestCheckTx{Tx: tx})
	require.NoError(t, err)
	return response.Code
}

// commit executes and commits a block, and returns the result codes and the root hash.
func commit(t *testing.T, app *bank, txs ...[]byte) ([]uint32, []byte) {
	response, err := app.FinalizeBlock(t.Context(), &abci.RequestFinalizeBlock{Txs: txs})
	require.NoError(t, err)
	_, err = app.Commit(t.Context(), &abci.RequestCommit{})
	require.NoError(t, err)
	var codes []uint32
	for _, result := range response.TxResults {
		codes = append(codes, result.Code)
	}
	return codes, response.AppHash
}

func TestInvalidTransfersAreRefusedByTheMempoolAndChangeNothingInABlock(t *testing.T) {
	genuine := pay(0, 1, 1, 1)
	altered := slices.Clone(genuine)
	altered[amountOffset+7]++
	stolen := pay(2, 1, 1, 1)
	copy(stolen, genuine[:receiverOffset])
	cases := map[string]struct {
		tx   []byte
		code uint32
	}{
		"altered amount":   {altered, codeBadSignature},
		"another key":      {stolen, codeBadSignature},
		"used nonce":       {pay(0, 1, 0, 1), codeWrongNonce},
		"distant nonce":    {pay(0, 1, 1+nonceWindow, 1), codeWrongNonce},
		"overdraft":        {pay(0, 1, 1, initialBalance), codeOverdraft},
		"unknown sender":   {pay(99, 1, 0, 1), codeOverdraft},
		"truncated length": {genuine[1:], codeMalformed},
	}
	app, _ := start(t)
	_, before := commit(t, app, pay(0, 1, 0, 1))
	// The cached result for the genuine transfer must not cover its forgeries.
	require.Equal(t, codeOK, checkTx(t, app, genuine))
	for name, bad := range cases {
		require.Equal(t, bad.code, checkTx(t, app, bad.tx), name)
		codes, after := commit(t, app, bad.tx)
		require.Equal(t, []uint32{bad.code}, codes, name)
		require.Equal(t, before, after, name)
	}
	require.EqualValues(t, len(cases), app.totals().Failed)
}

func TestAForgeryInABatchFailsAlone(t *testing.T) {
	app, _ := start(t)
	var txs [][]byte
	for nonce := range uint64(batchMax + 3) {
		txs = append(txs, pay(0, 1, nonce, 1))
	}
	forged := pay(2, 1, 0, 1)
	forged[amountOffset+7]++
	codes, _ := commit(t, app, slices.Insert(txs, batchMax+1, forged)...)
	expected := make([]uint32, len(codes))
	expected[batchMax+1] = codeBadSignature
	require.Equal(t, expected, codes)
}

func TestBalancesMoveAndEachSignatureIsVerifiedOnce(t *testing.T) {
	app, _ := start(t)
	txs := [][]byte{pay(0, 1, 0, 5), pay(0, 0, 1, 7), pay(1, 99, 0, initialBalance+5)}
	require.Equal(t, codeOK, checkTx(t, app, txs[0]))
	commit(t, app, txs...)
	require.Equal(t, codeWrongNonce, checkTx(t, app, txs[1]))
	require.Equal(t, totals{Applied: 3, Verified: 3}, app.totals())
	require.Empty(t, app.signatures.valid)
	for number, expected := range map[int]account{0: {initialBalance - 5, 2}, 1: {0, 1}, 99: {initialBalance + 5, 0}} {
		require.Equal(t, expected, app.state.account(addressOf(keyOf(number))))
	}
}

func TestAProposalHasOnlyTransfersThatSucceedAndFit(t *testing.T) {
	app, _ := start(t)
	txs := [][]byte{pay(0, 1, 1, 1), pay(0, 1, 0, 1), pay(2, 1, 0, 1), pay(3, 1, 0, 1)}
	response, err := app.PrepareProposal(t.Context(), &abci.RequestPrepareProposal{Txs: txs, MaxTxBytes: 3 * transferBytes})
	require.NoError(t, err)
	require.Equal(t, txs[1:3], response.Txs)
}

func TestTwoInstancesReachTheSameHashAlsoAcrossARestart(t *testing.T) {
	first, _ := start(t)
	second, directory := start(t)
	_, previous := first.state.head()
	for connection := range small.connections {
		signed, err := os.ReadFile(filepath.Join(directory, fmt.Sprintf("transfers-%d", connection)))
		require.NoError(t, err)
		txs := slices.Collect(slices.Chunk(signed, transferBytes))
		for _, tx := range txs {
			require.Equal(t, codeOK, checkTx(t, first, tx))
		}
		codes, hash := commit(t, first, txs...)
		require.Equal(t, make([]uint32, small.transfers), codes)
		require.NotEqual(t, previous, hash)
		previous = hash

		commit(t, second, txs...)
		require.NoError(t, second.state.database.Close())
		second = open(t, directory)
		info, err := second.Info(t.Context(), &abci.RequestInfo{})
		require.NoError(t, err)
		require.Equal(t, hash, info.LastBlockAppHash)
		require.EqualValues(t, connection+1, info.LastBlockHeight)
	}
	// Each account has paid and has been paid three times.
	require.Len(t, second.state.accounts, small.accounts)
	for _, found := range second.state.accounts {
		require.Equal(t, account{balance: initialBalance, nonce: 3}, found)
	}
}
