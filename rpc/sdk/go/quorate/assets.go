package quorate

import (
	"context"
	"math/big"
	"sync"

	"quorate.invalid/sdk/go/api"
)

// Asset is an asset. Different issuers can use the same symbol, so compare assets and not symbols.
type Asset struct {
	ID       api.AssetID `json:"id"`              // The asset's id.
	Symbol   string      `json:"symbol"`          // The symbol, such as "EUR".
	Issuer   Address     `json:"issuer,omitzero"` // The account that created the asset. The native asset has none.
	Decimals uint8       `json:"decimals"`        // The number of decimal places. With 2, an amount of 5.25 has 525 units.
}

// Amount is an exact amount of one asset.
type Amount struct {
	Asset Asset    // The asset of which this is an amount.
	Units *big.Int // The amount in the asset's smallest unit.
}

var native = sync.OnceValue(func() Asset { return Must(offline[Asset]("native", nil)) })

// Native returns the chain's native asset.
func Native() Asset { return native() }

// Units returns an amount that is given in the asset's smallest unit.
func (a Asset) Units(units int64) Amount { return Amount{a, big.NewInt(units)} }

// Amount parses text such as "5.25", "5.25 EUR" or "525 units". It never rounds, and rejects ambiguous text.
func (a Asset) Amount(text string) (Amount, error) {
	units, err := offline[api.Amount]("read_amount", object{"asset": a, "text": text})
	if err != nil {
		return Amount{}, err
	}
	return Amount{a, units.BigInt()}, nil
}

// String returns the amount with its symbol and issuer. An invalid amount, such as a negative one, is shown in units.
func (a Amount) String() string {
	if text, err := offline[string]("show_amount", object{"asset": a.Asset, "units": a.Units.String()}); err == nil {
		return text
	}
	return a.Units.String() + " units"
}

// Payee parses an address as [ParseAddress] does. If the text has a checksum, this client can then pay the address although
// its account does not exist yet.
func (c *Client) Payee(ctx context.Context, text string) (Address, error) {
	return run[Address](ctx, c.driver, "payee", object{"address": text})
}

// Asset looks up the asset that the issuer created with this symbol.
func (c *Client) Asset(ctx context.Context, symbol string, issuer Address) (Asset, error) {
	return run[Asset](ctx, c.driver, "asset", object{"symbol": symbol, "issuer": issuer})
}

// AssetByID looks up an asset by its id.
func (c *Client) AssetByID(ctx context.Context, id api.AssetID) (Asset, error) {
	return run[Asset](ctx, c.driver, "asset_by_id", object{"id": id})
}

// Balance returns an account's current balance of an asset.
func (c *Client) Balance(ctx context.Context, address Address, asset Asset) (Amount, error) {
	return c.BalanceAt(ctx, address, asset, nil)
}

// BalanceAt returns an account's balance of an asset after the block at a height. A nil height selects the latest block.
func (c *Client) BalanceAt(ctx context.Context, address Address, asset Asset, height *uint64) (Amount, error) {
	units, err := run[api.Amount](ctx, c.driver, "balance", object{"address": address, "asset": asset, "height": height})
	if err != nil {
		return Amount{}, err
	}
	return Amount{asset, units.BigInt()}, nil
}
