package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"os"
	"time"

	"quorate.invalid/sdk/go/api"
	"quorate.invalid/sdk/go/quorate"
	"quorate.invalid/sdk/go/steps"
)

// request has the arguments of all operations.
type request struct {
	payment
	connection
	Op, Key, File, Address, Sender, Payer, Symbol, Text, Method, Since string
	Checkpoint, Artifact, Contract, Function, Name, Commitment         string

	Decimals        uint8
	Asset           *struct{ Symbol, Issuer string }
	Height          *uint64
	MinHeight       uint64 `json:"min_height"`
	Nonce           uint64
	Count           int
	Payment         payment
	Payments        []payment
	Transaction     api.Bytes
	Params          json.RawMessage
	Arguments, Keys []any
	Vault           struct{ URL, Token, Collection string }
	Fields          api.Fields
	References      []string
}

type connection struct {
	URLs                 []string
	Genesis, Consent     string
	Token                quorate.Secret
	TrustedCheckpoint    string `json:"trusted_checkpoint"`
	TrustFile            string `json:"trust_file"`
	CAFile               string `json:"ca_file"`
	TimeoutMs            int64  `json:"timeout_ms"`
	RequestTimeoutMs     int64  `json:"request_timeout_ms"`
	AllowShortDeadlines  bool   `json:"allow_short_deadlines"`
	AllowUncheckedPayees bool   `json:"allow_unchecked_payees"`
	AllowWeakerKeys      bool   `json:"allow_weaker_keys"`
	AllowStale           bool   `json:"allow_stale"`
	AllowRetiredKeys     bool   `json:"allow_retired_keys"`
	AllowHTTPToken       bool   `json:"allow_http_token"`
}

type payment struct {
	Reference, To, Amount, Memo, Sponsor string

	Steps          []json.RawMessage
	IdempotencyKey *string  `json:"idempotency_key"`
	ValidUntil     *uint64  `json:"valid_until"`
	CoSigners      []string `json:"co_signers"`
}

func address(text string) quorate.Address { return must(quorate.ParseAddress(text)) }

func signer(path string) *quorate.Signer { return must(quorate.LoadKey(path, nil)) }

func (c connection) trust() quorate.Trust {
	return quorate.Trust{GenesisFile: c.Genesis, Checkpoint: c.TrustedCheckpoint}
}

func (c connection) config() quorate.Config {
	config := quorate.Config{
		URLs: c.URLs, Token: c.Token, Trust: c.trust(), TrustNodes: c.Genesis == "", Consent: c.Consent,
		Timeout:              time.Duration(c.TimeoutMs) * time.Millisecond,
		RequestTimeout:       time.Duration(c.RequestTimeoutMs) * time.Millisecond,
		AllowShortDeadlines:  c.AllowShortDeadlines,
		AllowUncheckedPayees: c.AllowUncheckedPayees,
		AllowWeakerKeys:      c.AllowWeakerKeys,
		AllowStale:           c.AllowStale,
		AllowRetiredKeys:     c.AllowRetiredKeys,
		TrustFile:            c.TrustFile,
		AllowHTTPToken:       c.AllowHTTPToken,
	}
	if c.CAFile != "" {
		config.TLS = &tls.Config{RootCAs: x509.NewCertPool()}
		config.TLS.RootCAs.AppendCertsFromPEM(must(os.ReadFile(c.CAFile)))
	}
	return config
}

// steps uses the typed step for a valid transfer, and passes other steps as they are.
func (p payment) steps() []quorate.Step {
	return each(p.Steps, func(raw json.RawMessage) quorate.Step {
		var step struct {
			api.TransferStep
			Actor    quorate.Address `json:"actor"`
			MemoText string          `json:"memo_text"`
		}
		if json.Unmarshal(raw, &step) != nil || step.Type != "transfer" {
			return raw
		}
		amount := quorate.Amount{Asset: quorate.Asset{ID: step.Asset}, Units: step.Amount.BigInt()}
		return steps.Transfer{To: step.To, Amount: amount, Memo: string(step.Memo) + step.MemoText, Actor: step.Actor}
	})
}

func (p payment) options() []quorate.SendOption {
	options := []quorate.SendOption{quorate.CoSigners(each(p.CoSigners, signer)...)}
	if p.IdempotencyKey != nil {
		options = append(options, quorate.IdempotencyKey(*p.IdempotencyKey))
	}
	if p.ValidUntil != nil {
		options = append(options, quorate.ValidUntil(*p.ValidUntil))
	}
	if p.Sponsor != "" {
		options = append(options, quorate.Sponsor(address(p.Sponsor)))
	}
	return options
}

func (r request) account() *quorate.Account { return client.Account(signer(r.Key)) }

func (r request) asset() quorate.Asset {
	if r.Asset == nil {
		return quorate.Native()
	}
	return must(client.Asset(ctx, r.Asset.Symbol, address(r.Asset.Issuer)))
}

func (r request) contract() *quorate.Contract {
	return must(quorate.NewContract(r.Contract, must(os.ReadFile(r.Artifact)), nil))
}

func (r request) collection() quorate.Collection {
	return must(client.Vault(quorate.Node{URL: r.Vault.URL, Token: quorate.Secret(r.Vault.Token)}, 0)).Collection(r.Vault.Collection)
}
