// Package records decodes the results that no conformance scenario reads, because a wrong JSON name would silently give a
// zero value. It needs a devnet, so tests/sdk/go.sh only builds it and tests/sdk/test_go.py runs it.
package records

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"quorate.invalid/sdk/go/api"
	"quorate.invalid/sdk/go/quorate"
	"quorate.invalid/sdk/go/steps"
)

var (
	home        = flag.String("devnet", "", "the directory of the devnet")
	nodeURL     = flag.String("url", "", "the URL of the devnet's first node")
	ethereumURL = flag.String("ethereum", "", "the URL of the devnet's Ethereum API")
	keyFile     = flag.String("key", "", "the key file of a new account with 1,000 UNIT")
	artifact    = flag.String("artifact", "", "the path of Vault.json")
)

func must[T any](value T, err error) T { return quorate.Must(value, err) }

func expectEqual[T any](t *testing.T, actual, expected T) {
	t.Helper()
	if !reflect.DeepEqual(actual, expected) {
		t.Errorf("expected %v, but got %v", expected, actual)
	}
}

// expectSet checks that no value is the zero value of its type.
func expectSet(t *testing.T, values ...any) {
	t.Helper()
	for index, value := range values {
		if value == nil || reflect.ValueOf(value).IsZero() {
			t.Errorf("the value at index %d is not set", index)
		}
	}
}

func trust() quorate.Trust { return quorate.Trust{GenesisFile: filepath.Join(*home, "genesis.json")} }

func connect(t *testing.T) *quorate.Client {
	config := quorate.Config{URLs: []string{*nodeURL}, Trust: trust()}
	if *ethereumURL != "" {
		config.Ethereum = &quorate.Node{URL: *ethereumURL}
	}
	client := must(quorate.NewClient(config))
	t.Cleanup(func() { client.Close() })
	return client
}

func TestPublicContracts(t *testing.T) {
	ctx, client := t.Context(), connect(t)
	me := client.Account(must(quorate.LoadKey(*keyFile, nil)))
	deployment := quorate.Deployment{Artifact: must(os.ReadFile(*artifact)), Constructor: quorate.Call{Args: []any{me.Address(), 10}}}
	vault, _, err := me.Deploy(ctx, deployment)
	must(vault, err)

	write := quorate.Call{Function: "write", Args: []any{"a", []any{"text", -1, [4]byte{}}, []int{7}}}
	receipt := must(me.Call(ctx, vault, write))
	logs := must(must(client.Prove(ctx, "tx", api.TxParams{ID: receipt.ID})).VerifyLogs(trust(), vault))
	expectEqual(t, logs.TransactionID, receipt.ID)
	expectEqual(t, logs.Logs[0].Name, "Noted")
	expectEqual(t, fmt.Sprint(logs.Logs[0].Args["numbers"].Any), "[7]")
	expectSet(t, logs.Height, logs.TimestampMs, logs.Logs[0].Signature, logs.Logs[0].Text, receipt.GasUsed())

	code := must(must(client.ProveCode(ctx, vault.Address, nil)).VerifyCode(trust(), vault.Address))
	expectSet(t, len(code.Code.Any.([]byte)), code.CodeHash, code.Height, code.TimestampMs)

	limit := must(must(client.ProveVariable(ctx, vault, quorate.Read{Name: "limit"})).VerifyVariable(trust(), vault, "limit"))
	expectEqual(t, []string{limit.Path, limit.Type, fmt.Sprint(limit.Value.Any)}, []string{"limit", "uint256", "10"})
	expectSet(t, limit.Slot, limit.Height, limit.TimestampMs)

	deposit := must(vault.Step(quorate.Call{Function: "deposit", Args: []any{11}, Gas: 100_000}))
	var failure *quorate.Error
	if result := must(me.SendMany(ctx, []quorate.Payment{{Steps: []quorate.Step{deposit}}}))[0]; !errors.As(result.Err, &failure) {
		t.Fatal("a deposit above the limit has succeeded")
	}
	expectEqual(t, must(vault.Revert(failure.RevertData)).Name, "TooLarge")
	expectEqual(t, must(me.SkipNonce(ctx, receipt.Transaction.Nonce)), false)
	expectEqual(t, must(me.SkipNonce(ctx, failure.Receipt.Transaction.Nonce+1)), true)
}

func TestPublicEthereumRequests(t *testing.T) {
	me := connect(t).Account(must(quorate.LoadKey(*keyFile, nil)))
	resultOf := func(method, params string) string {
		var response struct{ Result, Error json.RawMessage }
		request := fmt.Appendf(nil, `{"jsonrpc":"2.0","id":1,"method":%q,"params":%s}`, method, params)
		expectEqual(t, json.Unmarshal(must(me.EthereumRequest(t.Context(), request)), &response), nil)
		expectEqual(t, string(response.Error), "")
		return strings.ToLower(string(response.Result))
	}
	expectEqual(t, resultOf("eth_accounts", "[]"), strings.ToLower(`["`+me.Address().EVM()+`"]`))
	expectEqual(t, strings.HasPrefix(resultOf("eth_blockNumber", "[]"), `"0x`), true)
	hash := resultOf("eth_sendTransaction", `[{"to":"0x`+strings.Repeat("11", 20)+`","gas":"0x10000"}]`)
	expectEqual(t, len(hash), len(`"0x"`)+64)
}

func TestPublicPaymentRequests(t *testing.T) {
	ctx, client, key := t.Context(), connect(t), must(quorate.LoadKey(*keyFile, nil))
	me := client.Account(key)
	other := must(client.Payee(ctx, must(quorate.GenerateKey(quorate.Ed25519)).Address().String()))
	payments := []quorate.RequestedPayment{{Reference: "a", To: other, Amount: quorate.Native().Units(1), Memo: "rent"}}
	request := must(me.RequestPayments(ctx, me.Address(), payments, time.Hour))
	expectEqual(t, request.References, []string{"a"})
	expectEqual(t, request.Payer, me.Address())
	expectSet(t, request.ID, request.Author, request.ExpiresMs)
	expectEqual(t, must(client.ReferenceStates(ctx, me.Address(), payments)), []quorate.ReferenceState{{State: "unused"}})

	review := must(client.ReviewRequest(ctx, must(request.Merge(must(client.DeclineRequest(ctx, request, key, "late"))))))
	expectEqual(t, review.RequestTerms, request.RequestTerms)
	expectEqual(t, review.Declined[0].Reason, "late")
	expectSet(t, review.Declined[0].Key, review.Threshold, review.Height, review.Verified, review.SignaturesPerApproval)
	expectSet(t, len(review.Summary), review.Totals[0].Amount)
	expectSet(t, review.Payments[0].State, review.Payments[0].Reference, review.Payments[0].To, review.Payments[0].Amount, review.Payments[0].Memo)

	file := must(request.TransactionFiles())[0]
	expectEqual(t, slices.Contains(must(file.Sign(ctx, key)).Content.Signers, key.Address().Hex()), true)
	expectSet(t, len(must(client.Review(ctx, file)).Lines))

	cancellation := must(me.RequestCancellation(ctx, request))
	expectEqual(t, cancellation.IsCancellation, true)
	expectEqual(t, must(me.WithdrawRequest(ctx, request)).State, "withdrawn")
	expectSet(t, must(client.Approvals(ctx, file)).Void)
	expectEqual(t, must(client.SubmitRequest(ctx, must(client.ApproveRequest(ctx, cancellation, key)))).State, "cancelled")
	expectEqual(t, must(client.ReferenceStates(ctx, me.Address(), payments))[0].State, "cancelled")

	payments[0].Reference = "b"
	must(me.RequestPayments(ctx, me.Address(), payments, time.Hour))
	expectEqual(t, must(me.WithdrawAllRequests(ctx)), 1)
}

func TestPublicEncryptedKeyFile(t *testing.T) {
	key, path := must(quorate.GenerateKey(quorate.Ed25519)), filepath.Join(t.TempDir(), "key.json")
	const passphrase = "correct horse battery staple"
	expectEqual(t, key.SaveEncrypted(path, passphrase), nil)
	expectEqual(t, must(quorate.LoadKey(path, &quorate.KeyOptions{Passphrase: passphrase})).Address(), key.Address())
	_, err := quorate.LoadKey(path, &quorate.KeyOptions{Passphrase: "wrong"})
	expectEqual(t, errors.Is(err, quorate.ErrSigner), true)
}

// organisation is an entry of devnet.json.
type organisation struct {
	ID, RPC      string
	KeyFile      string `json:"key_file"`
	IdentityFile string `json:"identity_file"`
	TokenFile    string `json:"token_file"`
}

// inDevnet resolves a path of devnet.json.
func inDevnet(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(*home, path)
}

func (o organisation) identity() *quorate.Signer {
	return must(quorate.LoadKey(inDevnet(o.IdentityFile), &quorate.KeyOptions{Identity: true}))
}

func (o organisation) vault(client *quorate.Client) *quorate.Vault {
	return must(client.Vault(quorate.Node{URL: o.RPC, Token: quorate.Secret(must(os.ReadFile(inDevnet(o.TokenFile))))}, 0))
}

func TestPrivateRecords(t *testing.T) {
	var devnet struct {
		Private struct{ Organisations []organisation }
	}
	expectEqual(t, json.Unmarshal(must(os.ReadFile(inDevnet("devnet.json"))), &devnet), nil)
	seller, buyer, outsider := devnet.Private.Organisations[0], devnet.Private.Organisations[1], devnet.Private.Organisations[2]
	ctx, client := t.Context(), connect(t)
	me := client.Account(must(quorate.LoadKey(inDevnet(seller.KeyFile), nil)))

	terms := api.CollectionTerms{
		Name: "go", Version: 1, Copies: 2, Erasers: 2, UntilMs: uint64(time.Now().Add(time.Hour).UnixMilli()),
		Members: []api.CollectionMember{{Organisation: seller.ID, Writes: true}, {Organisation: buyer.ID, Writes: true}},
	}
	first := must(client.SignTerms(ctx, "", terms, seller.identity()))
	second := must(client.SignTerms(ctx, first.Collection, terms, buyer.identity()))
	signatures := []api.TermsSignature{first.Signature, second.Signature}
	must(me.Send(ctx, []quorate.Step{steps.SetCollection{Collection: first.Collection, Terms: terms, Signatures: signatures}}))

	mine, theirs := seller.vault(client).Collection(first.Collection), buyer.vault(client).Collection(first.Collection)
	fields := api.Fields{"city": "Zürich", "binary": "\xff"}
	stored := must(mine.Put(ctx, me.Address(), quorate.NewRecord{Fields: fields}))
	pending := must(theirs.RecordOf(ctx, stored.Step))
	expectEqual(t, pending.State, api.RecordStatePending)
	expectEqual(t, pending.Fields, fields)
	must(me.Send(ctx, []quorate.Step{stored.Step}))

	proof := must(mine.Disclose(ctx, stored.Commitment, quorate.Reveal{Fields: []string{"city"}, Receipts: true}))
	disclosed := must(proof.VerifyDisclosure(trust(), first.Collection)).Records[0]
	expectEqual(t, disclosed.Entry.Commitment, stored.Commitment)
	expectSet(t, disclosed.Hidden, disclosed.Transaction)
	expectEqual(t, must(mine.Status(ctx)).Name, "go")
	expectEqual(t, must(seller.vault(client).Status(ctx)).Organisation, seller.ID)

	expectEqual(t, must(mine.Erase(ctx, stored.Commitment)).Signers, []api.OrganisationID{seller.ID})
	must(me.Send(ctx, []quorate.Step{*must(theirs.Erase(ctx, stored.Commitment)).Step}))
	expectEqual(t, must(mine.Get(ctx, stored.Commitment)).State, api.RecordStateErased)

	descriptor := must(client.API.Vaults(ctx, api.VaultsParams{Organisation: outsider.ID})).Descriptor
	descriptor.Serial++
	must(me.Send(ctx, []quorate.Step{must(client.SignVaults(ctx, descriptor, outsider.identity()))}))
	expectEqual(t, must(client.API.Vaults(ctx, api.VaultsParams{Organisation: outsider.ID})).Descriptor, descriptor)
}
