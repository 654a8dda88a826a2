package quorate

import (
	"context"
	"iter"
	"time"

	"quorate.invalid/sdk/go/api"
)

// Vault is the store of private records on one node of your own organisation. Its calls never fail over.
type Vault struct {
	driver   *driver
	settings object
}

// Collection is a collection as your vault serves it. It sees every transaction whose receipt the client has returned.
type Collection struct {
	ID        api.CollectionID // The collection's id.
	MinHeight uint64           // A height for which calls wait. Set it to see another process's write.
	vault     *Vault
}

// NewRecord is a private record to store.
type NewRecord struct {
	Fields   api.Fields     // The record's content.
	Replaces api.Commitment // An optional record that this one replaces, and that must still be current.
	UntilMs  uint64         // The deadline for committing the record in Unix milliseconds, by default in an hour.
}

// Search selects committed records. The zero value selects all.
type Search struct {
	Matching api.Fields // The values that the fields must have.
	Current  bool       // Omits replaced, erased and expired records.
	After    uint64     // The number of the record after which to start.
}

// Match is one result of a search. Exactly one field is set.
type Match struct {
	Record     *api.PrivateRecord    // A record that matches.
	Unexamined *api.UnexaminedRecord // A record whose fields your vault cannot read, and that may therefore match.
}

// Vault returns the vault of a node, whose URL must use https unless it is loopback. Only that node receives the token and
// the records. A timeout of 0 selects 60 s. Reuse the vault, because it has its own connections.
func (c *Client) Vault(node Node, timeout time.Duration) (*Vault, error) {
	settings := object{"url": node.URL, "timeout_ms": optional(timeout.Milliseconds())}
	if _, err := run[any](context.Background(), c.driver, "private_connect", object{"vault": settings}); err != nil {
		return nil, err
	}
	only, err := newEndpoint(node)
	if err != nil {
		return nil, err
	}
	return &Vault{&driver{c.driver.core, []*endpoint{only}, c.driver.logger, c.driver.lifetime}, settings}, nil
}

// SignVaults signs a vault descriptor with the organisation's identity key, and returns the step that publishes it.
func (c *Client) SignVaults(ctx context.Context, descriptor api.VaultDescriptor, identity *Signer) (api.Step, error) {
	return run[api.Step](ctx, c.driver, "sign_vaults", object{"descriptor": descriptor, "signer": identity.Address()}, identity)
}

// SignedTerms is an organisation's agreement to a collection's terms, for the step SetCollection.
type SignedTerms struct {
	Collection api.CollectionID   // The collection's id.
	Signature  api.TermsSignature // The organisation's signature.
}

// SignTerms signs terms with an identity key. For version 1, the id can be empty. Confirm each member's id with that member first.
func (c *Client) SignTerms(ctx context.Context, id api.CollectionID, terms api.CollectionTerms, identity *Signer) (*SignedTerms, error) {
	arguments := object{"collection": optional(id), "terms": terms, "signer": identity.Address()}
	return run[*SignedTerms](ctx, c.driver, "sign_terms", arguments, identity)
}

// Status returns the state of this vault and of the other members' vaults, for all collections that the token names.
func (v *Vault) Status(ctx context.Context) (*api.PrivateStatusView, error) {
	return run[*api.PrivateStatusView](ctx, v.driver, "private_vault_status", object{"vault": v.settings})
}

// Collection returns the collection with this id. It sends no request.
func (v *Vault) Collection(id api.CollectionID) Collection { return Collection{ID: id, vault: v} }

func inCollection[T any](ctx context.Context, c Collection, operation string, arguments object) (T, error) {
	arguments["vault"], arguments["collection"], arguments["min_height"] = c.vault.settings, c.ID, c.MinHeight
	return run[T](ctx, c.vault.driver, operation, arguments)
}

// Put stores a record in enough members' vaults, and returns its commitment and the step with which the actor commits it.
// Nothing reaches the chain. To commit a record exactly once, store the step, and send it with an idempotency key.
func (c Collection) Put(ctx context.Context, actor Address, record NewRecord) (*api.PrivatePutView, error) {
	arguments := object{"actor": actor, "fields": record.Fields, "replaces": optional(record.Replaces), "until_ms": optional(record.UntilMs)}
	return inCollection[*api.PrivatePutView](ctx, c, "private_put", arguments)
}

// Write stores a record, and commits it in a transaction of its own. Each call creates another record.
func (c Collection) Write(ctx context.Context, account *Account, record NewRecord) (api.Commitment, *Receipt, error) {
	stored, err := c.Put(ctx, account.address, record)
	if err != nil {
		return "", nil, err
	}
	receipt, err := account.Send(ctx, []Step{stored.Step})
	return stored.Commitment, receipt, err
}

// Get returns a record's state, and its fields if it is pending or available. A missing record has the state "unknown".
func (c Collection) Get(ctx context.Context, commitment api.Commitment) (*api.PrivateRecord, error) {
	return inCollection[*api.PrivateRecord](ctx, c, "private_get", object{"commitment": commitment})
}

// RecordOf returns the record that a step commits. Check its fields before you sign another member's transaction.
func (c Collection) RecordOf(ctx context.Context, step Step) (*api.PrivateRecord, error) {
	return inCollection[*api.PrivateRecord](ctx, c, "private_record_of", object{"step": step})
}

// Search yields the selected records in order, and those that the vault cannot examine.
func (c Collection) Search(ctx context.Context, search Search) iter.Seq2[Match, error] {
	type page struct {
		Items []Match
		Next  *uint64
	}
	return sequence(func(yield func(Match) bool) error {
		for after := &search.After; ; {
			found, err := inCollection[page](ctx, c, "private_page", object{"matching": search.Matching, "current": search.Current, "after": after})
			for _, match := range found.Items {
				if !yield(match) {
					return nil
				}
			}
			if after = found.Next; after == nil {
				return err
			}
		}
	})
}

// Erase gives your organisation's consent to erase a record, which cannot be withdrawn. Send the result's Step if it has one.
func (c Collection) Erase(ctx context.Context, commitment api.Commitment) (*api.PrivateEraseView, error) {
	return inCollection[*api.PrivateEraseView](ctx, c, "private_erase", object{"commitment": commitment})
}

// Status returns the collection's state in your vault and in those of the other members.
func (c Collection) Status(ctx context.Context) (*api.CollectionStatus, error) {
	return inCollection[*api.CollectionStatus](ctx, c, "private_status", object{})
}
