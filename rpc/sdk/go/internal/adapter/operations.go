package main

import (
	"context"
	"errors"
	"iter"
	"math/big"
	"os"
	"sync"
	"time"

	"quorate.invalid/sdk/go/api"
	"quorate.invalid/sdk/go/quorate"
)

const payers = 16

var (
	ctx    = context.Background()
	client *quorate.Client
)

var operations = map[string]func(r request) any{
	"connect": func(r request) any {
		if client != nil {
			check(client.Close())
		}
		client = must(quorate.NewClient(r.config()))
		return nil
	},
	"amount": func(r request) any {
		asset := quorate.Asset{ID: quorate.Native().ID, Symbol: r.Symbol, Decimals: r.Decimals}
		return must(asset.Amount(r.Text)).Units.String()
	},
	"balance": func(r request) any {
		if r.Height != nil {
			return must(client.BalanceAt(ctx, address(r.Address), r.asset(), r.Height)).Units.String()
		}
		return must(client.Balance(ctx, address(r.Address), r.asset())).Units.String()
	},
	"account": func(r request) any {
		return must(client.API.Account(ctx, api.AccountParams{Address: address(r.Address), MinHeight: r.MinHeight}))
	},
	"transactions": func(r request) any {
		sender := address(r.Sender)
		rows := client.API.IterTransactions(ctx, api.ListTransactionsParams{Sender: &sender, Order: "asc", Limit: 1})
		return each(collect(rows, 0), func(row api.TransactionRow) string { return row.ID })
	},
	"transfer": func(r request) any {
		return receiptOf(r.account().Transfer(ctx, must(client.Payee(ctx, r.To)), must(r.asset().Amount(r.Amount)), r.Memo, r.options()...))
	},
	"send": func(r request) any {
		return receiptOf(r.account().Send(ctx, r.Payment.steps(), r.Payment.options()...))
	},
	"send_many": func(r request) any {
		payments := each(r.Payments, func(p payment) quorate.Payment { return quorate.Payment{Steps: p.steps(), Options: p.options()} })
		return each(must(r.account().SendMany(ctx, payments)), func(result quorate.Result) object {
			if result.Err != nil {
				return errorOf(result.Err)
			}
			return object{"ok": receiptOf(result.Receipt, nil)}
		})
	},
	"replace": func(r request) any {
		return receiptOf(r.account().Replace(ctx, r.Nonce, r.Payment.steps(), r.Payment.options()...))
	},
	"cancel":         func(r request) any { return receiptOf(r.account().Cancel(ctx, r.Nonce, r.options()...)) },
	"status":         func(r request) any { return must(client.StatusOf(ctx, r.Transaction)).Status },
	"payment_status": func(r request) any { return must(r.account().PaymentStatus(ctx, *r.IdempotencyKey)).Status },
	"prepare": func(r request) any {
		return check(must(r.account().Prepare(ctx, r.Payment.steps(), r.Payment.options()...)).Save(r.File))
	},
	"approve": func(r request) any {
		file := must(client.Approve(ctx, must(quorate.LoadTransactionFile(r.File)), signer(r.Key)))
		check(file.Save(r.File))
		weights := []uint64{}
		for _, account := range must(client.Approvals(ctx, file)).Accounts {
			weights = append(weights, account.Weight)
		}
		return weights
	},
	"submit": func(r request) any { return receiptOf(client.Submit(ctx, must(quorate.LoadTransactionFile(r.File)))) },
	"request": func(r request) any {
		payments := each(r.Payments, func(p payment) quorate.RequestedPayment {
			return quorate.RequestedPayment{Reference: p.Reference, To: must(client.Payee(ctx, p.To)), Amount: must(r.asset().Amount(p.Amount)), Memo: p.Memo}
		})
		return check(must(r.account().RequestPayments(ctx, address(r.Payer), payments, time.Hour)).Save(r.File))
	},
	"approve_request": func(r request) any {
		approved := must(client.ApproveRequest(ctx, must(quorate.LoadPaymentRequest(r.File)), signer(r.Key)))
		check(approved.Save(r.File))
		return must(client.ReviewRequest(ctx, approved)).State
	},
	"submit_request": func(r request) any {
		return must(client.SubmitRequest(ctx, must(quorate.LoadPaymentRequest(r.File)))).State
	},
	"prove": func(r request) any { return check(must(client.Prove(ctx, r.Method, r.Params)).Save(r.File)) },
	"verify": func(r request) any {
		verified := must(must(quorate.LoadProof(r.File)).Verify(r.trust()))
		return object{"height": verified.Height, "value": verified.Value}
	},
	"statement": func(r request) any {
		return statementOf(client.Statement(ctx, api.StatementParams{Address: address(r.Address)}))
	},
	"statement_proofs": func(r request) any {
		proofs := client.StatementProofs(ctx, api.StatementParams{Address: address(r.Address)})
		return each(collect(proofs, 0), func(proof quorate.Proof) object { return statementOf(proof.VerifyStatement(r.trust())) })
	},
	"events": func(r request) any {
		account := address(r.Address)
		stream := quorate.Stream{Account: &account, Since: r.Since}
		if r.Checkpoint != "" {
			stream.Checkpoint = quorate.FileCheckpoint(r.Checkpoint)
		}
		return each(collect(client.Events(ctx, stream), r.Count), func(event quorate.Event) object {
			return object{"id": event.ID, "movements": movementsOf(event.Committed)}
		})
	},
	"first_event": func(r request) any {
		account := address(r.Address)
		events := client.Events(ctx, quorate.Stream{Account: &account})
		must(r.account().Send(ctx, r.Payment.steps(), r.Payment.options()...))
		return collect(events, 1)[0].ID
	},
	"deploy": func(r request) any {
		deployment := quorate.Deployment{Artifact: must(os.ReadFile(r.Artifact)), Constructor: quorate.Call{Args: r.Arguments}}
		contract, _, err := r.account().Deploy(ctx, deployment)
		return must(contract, err).Address
	},
	"call": func(r request) any {
		contract := r.contract()
		receipt := must(r.account().Call(ctx, contract, quorate.Call{Function: r.Function, Args: r.Arguments}))
		return each(must(contract.Logs(receipt.Committed)), func(log quorate.Decoded) string { return log.Name })
	},
	"read": func(r request) any {
		return must(client.ReadContract(ctx, r.contract(), quorate.Read{Name: r.Function, Args: r.Arguments})).Any.(*big.Int).String()
	},
	"variable": func(r request) any {
		return must(client.Variable(ctx, r.contract(), quorate.Read{Name: r.Name, Args: r.Keys})).Value.Any.(*big.Int).String()
	},
	"call_service":  func(r request) any { return string(must(r.account().CallService(ctx, []byte(r.Text), 0))) },
	"query_service": func(r request) any { return string(must(client.QueryService(ctx, []byte(r.Text)))) },
	"private_write": func(r request) any {
		commitment, _, err := r.collection().Write(ctx, r.account(), quorate.NewRecord{Fields: r.Fields})
		return must(commitment, err)
	},
	"private_search": func(r request) any {
		matches := r.collection().Search(ctx, quorate.Search{Matching: r.Fields, Current: true})
		return each(collect(matches, 0), func(match quorate.Match) string { return string(match.Record.Fields[r.Name]) })
	},
	"private_disclose": func(r request) any {
		proof := must(r.collection().Disclose(ctx, r.Commitment, quorate.Reveal{Fields: []string{r.Name}}))
		return string(must(proof.VerifyDisclosure(r.trust(), r.Vault.Collection)).Records[0].Fields[r.Name])
	},
	"pay": pay,
}

// collect returns the first items of an iterator, or all of them if the count is 0.
func collect[T any](sequence iter.Seq2[T, error], count int) (items []T) {
	for item, err := range sequence {
		if items = append(items, must(item, err)); len(items) == count {
			break
		}
	}
	return items
}

func pay(r request) any {
	me, to := r.account(), must(client.Payee(ctx, r.To))
	failures := make([]error, payers)
	var group sync.WaitGroup
	for payer := range payers {
		group.Go(func() {
			for next := payer; next < len(r.References) && failures[payer] == nil; next += payers {
				failures[payer] = payOnce(me, to, r.References[next])
			}
		})
	}
	group.Wait()
	return check(errors.Join(failures...))
}

func payOnce(me *quorate.Account, to quorate.Address, reference string) error {
	for {
		_, err := me.Transfer(ctx, to, quorate.Native().Units(1), reference, quorate.IdempotencyKey(reference))
		if err == nil {
			replies.print(object{"paid": reference})
		}
		if failure, ok := errors.AsType[*quorate.Error](err); !ok || !failure.RetrySafe || !failure.Temporary {
			return err
		}
	}
}
