// The go-ethereum client of clients.test.js. It uses WebSocket, because go-ethereum follows logs only by subscription.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"math/big"
	"os"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"
)

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	ctx := context.Background()
	var artifact struct {
		ABI      abi.ABI
		Bytecode hexutil.Bytes
	}
	check(json.Unmarshal(must(os.ReadFile(os.Args[3])), &artifact))
	client := must(ethclient.Dial(strings.Replace(os.Args[1], "http", "ws", 1)))
	chainID := must(client.ChainID(ctx))
	funder := must(bind.NewKeyedTransactorWithChainID(must(crypto.HexToECDSA(os.Args[2][2:])), chainID))
	account := must(bind.NewKeyedTransactorWithChainID(must(crypto.GenerateKey()), chainID))
	funding := must(funder.Signer(funder.From, types.NewTx(&types.LegacyTx{
		Nonce:    must(client.PendingNonceAt(ctx, funder.From)),
		GasPrice: must(client.SuggestGasPrice(ctx)),
		Gas:      21_000,
		To:       &account.From,
		Value:    big.NewInt(1),
	})))
	check(client.SendTransaction(ctx, funding))
	must(bind.WaitMined(ctx, client, funding))

	_, deployment, token, err := bind.DeployContract(account, artifact.ABI, artifact.Bytecode, client)
	check(err)
	must(bind.WaitDeployed(ctx, client, deployment))
	logs, subscription, err := token.WatchLogs(nil, "Transfer", []any{account.From})
	check(err)
	transfer := must(token.Transact(account, "transfer", funder.From, big.NewInt(5)))
	select {
	case err := <-subscription.Err():
		log.Panic(err)
	case event := <-logs:
		fields := map[string]any{}
		check(token.UnpackLogIntoMap(fields, "Transfer", event))
		fmt.Println("Transfer", fields["value"])
		// This call checks the block's transaction and uncle roots against its lists.
		if must(client.BlockByHash(ctx, event.BlockHash)).Transaction(transfer.Hash()) == nil {
			log.Panic("the log's block lacks the transaction")
		}
	}

	_, err = token.Transact(account, "transfer", funder.From, new(big.Int).Exp(big.NewInt(10), big.NewInt(25), nil))
	data, isRevert := ethclient.RevertErrorData(err)
	if !isRevert {
		log.Panic("expected a revert, but got ", err)
	}
	custom := must(artifact.ABI.ErrorByID([4]byte(data)))
	fields := must(custom.Unpack(data)).([]any)
	fmt.Println(custom.Name, fields[1], fields[2])
}
