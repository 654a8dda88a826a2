// Submits a transfer through a Go client of openapi-generator. The arguments are URL, seed, sender and receiver.
package main

import (
	"context"
	"crypto/ed25519"
	"encoding/hex"
	"fmt"
	"net/http"
	"os"
	"strings"

	api "github.com/example/quorate"
)

func must[T any](value T, _ *http.Response, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	url, sender, receiver, ctx := os.Args[1], os.Args[3], os.Args[4], context.Background()
	seed, _ := hex.DecodeString(os.Args[2])
	configuration := api.NewConfiguration()
	configuration.Servers = api.ServerConfigurations{{URL: url}}
	client := api.NewAPIClient(configuration)

	transfer := api.NewTransferStepInput("transfer", receiver, strings.Repeat("00", 32), "5")
	transfer.SetMemoText("Go")
	request := api.NewPrepareTxRequest(sender, []api.StepInput{api.TransferStepInputAsStepInput(transfer)})
	prepared := must(client.ReadAPI.PrepareTx(ctx).PrepareTxRequest(*request).Execute())
	message, _ := hex.DecodeString(prepared.SigningBytes)
	signature := api.NewKeySignature(sender, hex.EncodeToString(ed25519.Sign(ed25519.NewKeyFromSeed(seed), message)))
	assemble := api.NewAssembleTxRequest(prepared.Body, []api.KeySignature{*signature})
	signed := must(client.ReadAPI.AssembleTx(ctx).AssembleTxRequest(*assemble).Execute())
	committed := must(client.SubmitAPI.BroadcastTxCommit(ctx).BroadcastTxCommitRequest(*api.NewBroadcastTxCommitRequest(signed.Tx)).Execute())
	if must(client.ReadAPI.TxStatus(ctx, signed.Id).Execute()).Status != "committed" {
		panic("the status is not committed")
	}
	must(client.ReadAPI.Account(ctx, sender).Prove(true).Execute())
	fmt.Println(committed.Id)
}
