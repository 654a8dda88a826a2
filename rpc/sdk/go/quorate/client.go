// Package quorate sends transactions to a Quorate network, and verifies its responses. Start with [NewClient].
//
// Calls fail with an [*Error], which states whether it is safe to repeat them. An iterator ends after its first error.
package quorate

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/hex"
	"log/slog"
	"os"
	"time"

	"quorate.invalid/sdk/go/api"
	"quorate.invalid/sdk/go/internal/core"
)

// Config has the settings of a client. It needs at least one node, and either Trust or TrustNodes.
type Config struct {
	URLs     []string    // The nodes, in order of preference.
	Token    Secret      // The API token for the URLs.
	TLS      *tls.Config // The certificate authorities and the client certificate for the URLs.
	Nodes    []Node      // Further nodes, which have their own credentials.
	Ethereum *Node       // A node's Ethereum API, which only [Account.EthereumRequest] needs.

	Trust      Trust  // The genesis document against which responses are verified.
	TrustFile  string // The path of the file in which the client remembers the verified validator sets between runs.
	TrustNodes bool   // Allows a client without a genesis document, which verifies nothing.

	Timeout        time.Duration // The time for which a call tries to learn a transaction's outcome. The default is 60 s.
	RequestTimeout time.Duration // The time limit of one request. The default is 10 s.
	Logger         *slog.Logger  // The receiver of warnings. The default is [slog.Default].

	// Consent is the id of the only organisation to which an account's first signature or a step may give its consent, or
	// "refuse". The default is the variable QUORATE_CONSENT, or else to consent only by a step that names the organisation.
	Consent string

	AllowShortDeadlines  bool // Allows a hash-locked hold with under three hours left, and a claim with under ten minutes.
	AllowSeizedHolds     bool // Allows the claim of a hold from which forced transfers have taken a part.
	AllowUncheckedPayees bool // Allows a payment to an address at which nobody may be able to spend.
	AllowWeakerKeys      bool // Allows a change of an account's keys after which fewer of its present keys suffice.
	AllowStale           bool // Allows the latest state of a node that is catching up or reaches no quorum.
	AllowRetiredKeys     bool // Allows a block of an ended epoch without downloading the headers up to the epoch's end.
	AllowHTTPToken       bool // Allows a token for an http URL that is not on loopback, although the network can read it.
}

// Client is a client of one or more nodes of a chain. It fails over between them, and is safe for concurrent use.
type Client struct {
	API    Methods // The typed methods of the node's API.
	driver *driver
	cancel context.CancelFunc
}

// NewClient creates a client, which connects on its first request.
func NewClient(config Config) (*Client, error) {
	arguments, err := config.Trust.arguments(!config.TrustNodes)
	if err != nil {
		return nil, err
	}
	nodes := convert(config.URLs, func(url string) Node { return Node{url, config.Token, config.TLS} })
	nodes = append(nodes, config.Nodes...)
	arguments["urls"] = convert(nodes, func(node Node) string { return node.URL })
	if config.Ethereum != nil {
		nodes = append(nodes, *config.Ethereum)
		arguments["ethereum"] = config.Ethereum.URL
	}
	arguments["trust_file"] = optional(config.TrustFile)
	arguments["timeout_ms"] = optional(config.Timeout.Milliseconds())
	arguments["request_timeout_ms"] = optional(config.RequestTimeout.Milliseconds())
	arguments["consent"] = cmp.Or(config.Consent, os.Getenv("QUORATE_CONSENT"))
	arguments["allow_short_deadlines"] = config.AllowShortDeadlines
	arguments["allow_seized_holds"] = config.AllowSeizedHolds
	arguments["allow_unchecked_payees"] = config.AllowUncheckedPayees
	arguments["allow_weaker_keys"] = config.AllowWeakerKeys
	arguments["allow_stale"] = config.AllowStale
	arguments["allow_retired_keys"] = config.AllowRetiredKeys
	arguments["allow_http_token"] = config.AllowHTTPToken
	var tokenURLs []string
	for _, node := range nodes {
		if node.Token != "" {
			tokenURLs = append(tokenURLs, node.URL)
		}
	}
	arguments["token_urls"] = tokenURLs

	lifetime, cancel := context.WithCancel(context.Background())
	d := &driver{new(core.Core), make([]*endpoint, len(nodes)), config.Logger, lifetime}
	client := &Client{Methods{d}, d, cancel}
	if _, err := run[any](lifetime, d, "connect", arguments); err != nil {
		return nil, err
	}
	for index, node := range nodes {
		if d.nodes[index], err = newEndpoint(node); err != nil {
			return nil, err
		}
	}
	return client, nil
}

// WarmUp waits until the SDK runs at full speed, which takes some seconds once per process. Calls work before that too.
// It returns the context's error, if there is one.
func WarmUp(ctx context.Context) error { return core.AwaitCompiler(ctx) }

// Close interrupts the running calls, and frees the client's memory and connections. It always returns nil.
func (c *Client) Close() error {
	c.cancel()
	c.driver.core.Close()
	for _, node := range c.driver.nodes {
		node.transport.CloseIdleConnections()
	}
	return nil
}

// ChainID returns the chain's id, from the genesis document or else from a node.
func (c *Client) ChainID(ctx context.Context) (api.ChainID, error) {
	return run[string](ctx, c.driver, "chain_id", nil)
}

// HeightAt returns the height of the last block at or before a time in RFC 3339. A year, month or day, such as
// "2026-03", stands for its end in UTC.
func (c *Client) HeightAt(ctx context.Context, time string) (uint64, error) {
	return run[uint64](ctx, c.driver, "height_at", object{"time": time})
}

// StatusOf reports what became of a signed transaction. It is more conclusive than [Methods.TxStatus], which takes an id.
func (c *Client) StatusOf(ctx context.Context, transaction []byte) (*api.TxStatusView, error) {
	return c.API.SignedTxStatus(ctx, api.SignedTxStatusParams{Tx: hex.EncodeToString(transaction)})
}

// QueryService runs a read-only query of the chain's service. A verifying client needs the URLs of a quorum of the validators.
func (c *Client) QueryService(ctx context.Context, query []byte) ([]byte, error) {
	return run[api.Bytes](ctx, c.driver, "query_service", object{"query": api.Bytes(query)})
}
