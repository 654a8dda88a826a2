// Scans a chain with go-ethereum, and finds each transaction's receipt by the hash that the library computes.
// It takes the URL, and prints the number of native transactions and of Ethereum transactions.
package main

import (
	"context"
	"fmt"
	"log"
	"math/big"
	"os"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

// checkBlockHash looks up a block and its contents by the hash that the library computes.
func checkBlockHash(ctx context.Context, client *ethclient.Client, block *types.Block) {
	hash, count := block.Hash(), len(block.Transactions())
	receipts := must(client.BlockReceipts(ctx, rpc.BlockNumberOrHashWithHash(hash, false)))
	logs := 0
	for _, receipt := range receipts {
		logs += len(receipt.Logs)
	}
	if must(client.BlockByHash(ctx, hash)).Hash() != hash ||
		must(client.TransactionCount(ctx, hash)) != uint(count) ||
		len(receipts) != count ||
		len(must(client.FilterLogs(ctx, ethereum.FilterQuery{BlockHash: &hash}))) != logs {
		log.Panicf("the hash of block %d finds another block", block.NumberU64())
	}
}

func main() {
	ctx := context.Background()
	client := must(ethclient.Dial(os.Args[1]))
	signer := types.LatestSignerForChainID(must(client.ChainID(ctx)))
	seen, native := map[common.Hash]bool{}, 0
	for number := range must(client.BlockNumber(ctx)) + 1 {
		block := must(client.BlockByNumber(ctx, new(big.Int).SetUint64(number)))
		checkBlockHash(ctx, client, block)
		for index, transaction := range block.Transactions() {
			receipt := must(client.TransactionReceipt(ctx, transaction.Hash()))
			if seen[receipt.TxHash] || receipt.BlockNumber.Uint64() != number || receipt.TransactionIndex != uint(index) {
				log.Panicf("transaction %d of block %d has another one's receipt", index, number)
			}
			seen[receipt.TxHash] = true
			must(client.TransactionSender(ctx, transaction, receipt.BlockHash, receipt.TransactionIndex))
			// A native transaction must not yield a false sender.
			if _, err := types.Sender(signer, transaction); err != nil {
				native++
			}
		}
	}
	fmt.Println(native, len(seen)-native)
}
