// Code generated from openapi.json by rpc/sdk/build.sh. DO NOT EDIT.

// Package steps has a type for each instruction, for [quorate.Account.Send]. A step acts for the sender, unless its
// Actor is another account. Memos, keys, values, metadata and operations are strings that can hold any bytes.
package steps

import (
	"encoding/json"
	"time"

	"quorate.invalid/sdk/go/api"
	"quorate.invalid/sdk/go/quorate"
)

func setOptional[T comparable](fields map[string]any, name string, value T) {
	var zero T
	if value != zero {
		fields[name] = value
	}
}

// RegisterOrganisation creates an organisation. The actor must be a chain admin.
type RegisterOrganisation struct {
	// The new organisation's id, which is its public identity key.
	Organisation api.OrganisationID

	// The organisation's display name.
	Name string

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RegisterOrganisation) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "register_organisation"}
	fields["organisation"] = s.Organisation
	fields["name"] = s.Name
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetOrganisationStatus: freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed
// organisation cannot send transactions. The actor must be a chain admin.
type SetOrganisationStatus struct {
	// The organisation to change.
	Organisation api.OrganisationID

	// The new status. From protocol version 2, a closed organisation can be reopened. In version 1, it stays closed.
	Status api.AccountStatus

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetOrganisationStatus) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_organisation_status"}
	fields["organisation"] = s.Organisation
	fields["status"] = s.Status
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RegisterAccount creates an account. The actor must be a chain admin or an admin of the new account's organisation.
// On an open chain, any account can create a `member` account without an organisation.
type RegisterAccount struct {
	// The new account's address, which is its first public key.
	Account api.AccountID

	// The new account's roles. Only a chain admin can grant `issuer` or `deployer`.
	Roles api.Roles

	// Optional. The organisation to which the new account belongs, if any.
	Organisation *api.OrganisationID

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RegisterAccount) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "register_account"}
	fields["account"] = s.Account
	fields["roles"] = append(api.Roles{}, s.Roles...)
	setOptional(fields, "organisation", s.Organisation)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetAccountKeys replaces an account's keys and threshold. The actor must be the account itself or an admin that
// manages it. From protocol version 2, an organisation admin cannot replace an issuer's keys.
type SetAccountKeys struct {
	// The account whose keys are replaced.
	Account api.AccountID

	// The complete list of new keys with their weights, in ascending order of key. An empty list restores the key in the
	// account's address.
	Keys []api.AccountKey

	// The total weight that the signatures of a transaction must reach.
	Threshold uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetAccountKeys) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_account_keys"}
	fields["account"] = s.Account
	fields["keys"] = append([]api.AccountKey{}, s.Keys...)
	fields["threshold"] = s.Threshold
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetAccountRoles replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin
// can grant or revoke `issuer` or `deployer`.
type SetAccountRoles struct {
	// The account whose roles are replaced.
	Account api.AccountID

	// The complete set of new roles.
	Roles api.Roles

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetAccountRoles) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_account_roles"}
	fields["account"] = s.Account
	fields["roles"] = append(api.Roles{}, s.Roles...)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetAccountStatus: freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but
// an account can also close itself. Closing is permanent and requires that the account holds no assets.
type SetAccountStatus struct {
	// The account to change.
	Account api.AccountID

	// The account's new status.
	Status api.AccountStatus

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetAccountStatus) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_account_status"}
	fields["account"] = s.Account
	fields["status"] = s.Status
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetAccountOrganisation assigns an account without an organisation to one. The actor must be a chain admin. If the
// account has already sent a transaction, it must sign too. This instruction requires protocol version 2.
type SetAccountOrganisation struct {
	// The account to assign.
	Account api.AccountID

	// The organisation to which the account will belong permanently.
	Organisation api.OrganisationID

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetAccountOrganisation) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_account_organisation"}
	fields["account"] = s.Account
	fields["organisation"] = s.Organisation
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// Transfer transfers an amount of an asset from the actor to another account.
type Transfer struct {
	// The recipient. On an open chain, the transfer creates this account if it does not exist.
	To api.AccountID

	// The amount in the asset's smallest unit.
	Amount quorate.Amount

	// Optional. Arbitrary data for the recipient, of at most 256 bytes.
	Memo string `quorate:"binary"`

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s Transfer) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "transfer"}
	fields["to"] = s.To
	fields["asset"], fields["amount"] = s.Amount.Asset.ID, s.Amount.Units.String()
	fields["memo"] = api.Bytes(s.Memo)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// CreateAsset creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol.
// The actor must have the `issuer` role.
type CreateAsset struct {
	// The asset's symbol, such as `EUR`. It must be unique among the issuer's assets.
	Symbol string

	// The number of decimals with which amounts are displayed, at most 38.
	Decimals uint64

	// The initial supply in the asset's smallest unit, which the issuer receives.
	Supply api.Amount

	// Optional. Whether the asset is mintable, burnable and freezable.
	Rules *api.AssetRules

	// Optional. The maximum supply in the asset's smallest unit, if there is a limit.
	SupplyMax api.Amount

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s CreateAsset) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "create_asset"}
	fields["symbol"] = s.Symbol
	fields["decimals"] = s.Decimals
	fields["supply"] = s.Supply
	setOptional(fields, "rules", s.Rules)
	setOptional(fields, "supply_max", s.SupplyMax)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// Mint increases the supply of a mintable asset. The actor must be the asset's issuer.
type Mint struct {
	// The account that receives the minted amount.
	To api.AccountID

	// The amount in the asset's smallest unit.
	Amount quorate.Amount

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s Mint) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "mint"}
	fields["to"] = s.To
	fields["asset"], fields["amount"] = s.Amount.Asset.ID, s.Amount.Units.String()
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// Burn destroys an amount of a burnable asset from the actor's balance.
type Burn struct {
	// The amount in the asset's smallest unit.
	Amount quorate.Amount

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s Burn) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "burn"}
	fields["asset"], fields["amount"] = s.Amount.Asset.ID, s.Amount.Units.String()
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// FreezeHolder freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that
// asset. The actor must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder.
type FreezeHolder struct {
	// The asset to which the freeze applies.
	Asset api.AssetID

	// The account to freeze or unfreeze.
	Holder api.AccountID

	// `true` to freeze the holder, or `false` to unfreeze it.
	Frozen bool

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s FreezeHolder) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "freeze_holder"}
	fields["asset"] = s.Asset
	fields["holder"] = s.Holder
	fields["frozen"] = s.Frozen
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// PutData writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new.
// From protocol version 2, the namespace's account can also overwrite an entry whose owner is closed.
type PutData struct {
	// The account whose namespace contains the entry.
	Namespace api.AccountID

	// The entry's key within the namespace, of at most 128 bytes.
	Key string `quorate:"binary"`

	// The new value, of at most 16 KiB.
	Value string `quorate:"binary"`

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s PutData) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "put_data"}
	fields["namespace"] = s.Namespace
	fields["key"] = api.Bytes(s.Key)
	fields["value"] = api.Bytes(s.Value)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// DeleteData deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's
// account or the owner's admins can also delete an entry whose owner is closed.
type DeleteData struct {
	// The account whose namespace contains the entry.
	Namespace api.AccountID

	// The entry's key within the namespace.
	Key string `quorate:"binary"`

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s DeleteData) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "delete_data"}
	fields["namespace"] = s.Namespace
	fields["key"] = api.Bytes(s.Key)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// TransferData transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current
// owner.
type TransferData struct {
	// The account whose namespace contains the entry.
	Namespace api.AccountID

	// The entry's key within the namespace.
	Key string `quorate:"binary"`

	// The entry's new owner.
	To api.AccountID

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s TransferData) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "transfer_data"}
	fields["namespace"] = s.Namespace
	fields["key"] = api.Bytes(s.Key)
	fields["to"] = s.To
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// AnchorDocument: permanently records a document's hash, to prove that the actor knew the document at the time of the
// block.
type AnchorDocument struct {
	// The document's 32-byte hash. The application chooses the hash function.
	Digest api.Digest

	// The document's length in bytes.
	Size uint64

	// Optional. Arbitrary data of at most 1 KiB, such as the document's name, type or hash function.
	Metadata string `quorate:"binary"`

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s AnchorDocument) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "anchor_document"}
	fields["digest"] = s.Digest
	fields["size"] = s.Size
	fields["metadata"] = api.Bytes(s.Metadata)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RequireBalance fails the transaction unless an account holds at least the given amount of an asset.
type RequireBalance struct {
	// The account whose balance is checked.
	Account api.AccountID

	// The minimum balance, in the asset's smallest unit.
	AtLeast quorate.Amount

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RequireBalance) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "require_balance"}
	fields["account"] = s.Account
	fields["asset"], fields["at_least"] = s.AtLeast.Asset.ID, s.AtLeast.Units.String()
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RequireData fails the transaction unless a data entry has the expected value, or is absent as expected.
type RequireData struct {
	// The account whose namespace contains the entry.
	Namespace api.AccountID

	// The entry's key within the namespace.
	Key string `quorate:"binary"`

	// Optional. The BLAKE3 hash of the expected value. If no hash is given, the entry must not exist.
	Digest *api.Digest

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RequireData) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "require_data"}
	fields["namespace"] = s.Namespace
	fields["key"] = api.Bytes(s.Key)
	setOptional(fields, "digest", s.Digest)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RequireHeightBelow fails the transaction unless its block is below the given height.
type RequireHeightBelow struct {
	// The lowest height at which the transaction fails.
	Height api.Height

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RequireHeightBelow) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "require_height_below"}
	fields["height"] = s.Height
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RequirePrivate fails the transaction unless a private record is current, which means not replaced, erased or
// expired.
type RequirePrivate struct {
	// The record's collection.
	Collection api.CollectionID

	// The record's commitment.
	Commitment api.Commitment

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RequirePrivate) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "require_private"}
	fields["collection"] = s.Collection
	fields["commitment"] = s.Commitment
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RequireTimeBefore fails the transaction unless the time of its block is earlier than the given time.
type RequireTimeBefore struct {
	// The earliest block time at which the transaction fails.
	Time time.Time

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RequireTimeBefore) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "require_time_before"}
	fields["time_ms"] = s.Time.UnixMilli()
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RequireTimeFrom fails the transaction if the time of its block is earlier than the given time.
type RequireTimeFrom struct {
	// The earliest block time at which the transaction succeeds.
	Time time.Time

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RequireTimeFrom) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "require_time_from"}
	fields["time_ms"] = s.Time.UnixMilli()
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ChangeSeat: adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key
// rotation needs the approval of that validator, and any other change needs a quorum. The instruction must be alone in
// its block.
type ChangeSeat struct {
	// The validators' approvals, in ascending order of validator index.
	Approvals []api.Approval

	// Optional. The identity key of the validator to remove or replace, if any. In a key rotation, it equals the identity
	// key in `card`.
	Leaves *api.PublicKey

	// Optional. The validator descriptor of the validator to add, or with the new keys, if any.
	Card *api.Card

	// Optional. A recent signature on the change by the new consensus key. It is required if `card` is given, and must be
	// absent otherwise.
	Presence *api.Presence

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ChangeSeat) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "change_seat"}
	fields["approvals"] = append([]api.Approval{}, s.Approvals...)
	setOptional(fields, "leaves", s.Leaves)
	setOptional(fields, "card", s.Card)
	setOptional(fields, "presence", s.Presence)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetParameters sets the chain parameters and the protocol version, with effect from the next block. The instruction
// needs approvals from a quorum of the validators and must be alone in its block.
type SetParameters struct {
	// The complete set of new chain parameters.
	Parameters api.Parameters

	// The protocol version, which must not be lower than the current one.
	Rules uint64

	// The validators' approvals, in ascending order of validator index.
	Approvals []api.Approval

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetParameters) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_parameters"}
	fields["parameters"] = s.Parameters
	fields["rules"] = s.Rules
	fields["approvals"] = append([]api.Approval{}, s.Approvals...)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// NameAdmin makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must
// be alone in its block.
type NameAdmin struct {
	// The account to appoint, which must not belong to an organisation. It is created if it does not exist, and unfrozen
	// if it is frozen.
	Account api.AccountID

	// The validators' approvals, in ascending order of validator index.
	Approvals []api.Approval

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s NameAdmin) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "name_admin"}
	fields["account"] = s.Account
	fields["approvals"] = append([]api.Approval{}, s.Approvals...)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetContracts sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs
// approvals from a quorum of the validators and must be alone in its block.
type SetContracts struct {
	// The new contract mode and EVM chain id.
	Settings api.ContractSettings

	// The validators' approvals, in ascending order of validator index.
	Approvals []api.Approval

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetContracts) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_contracts"}
	fields["settings"] = s.Settings
	fields["approvals"] = append([]api.Approval{}, s.Approvals...)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// Ethereum executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node
// creates for `eth_sendRawTransaction`.
type Ethereum struct {
	// The gas limit, which must equal that of the Ethereum transaction.
	Gas uint64

	// The Ethereum transaction, of type 0, 1 or 2.
	Raw api.Bytes

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s Ethereum) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "ethereum"}
	fields["gas"] = s.Gas
	fields["raw"] = api.Bytes(s.Raw)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// CallContract calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory.
type CallContract struct {
	// The address to call.
	Address api.Address

	// Optional. The amount of the native asset to send with the call.
	Value api.Amount

	// Optional. The gas limit, including the base cost of 21,000.
	Gas uint64

	// Optional. The call data, which is usually a function selector and ABI-encoded arguments.
	Input api.Bytes

	// Optional. The payee of an ERC-20 transfer in `input`, as it was written. If its address has no checksum, its account
	// must exist.
	Payee string

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s CallContract) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "call_contract"}
	fields["address"] = s.Address
	setOptional(fields, "value", s.Value)
	setOptional(fields, "gas", s.Gas)
	fields["input"] = api.Bytes(s.Input)
	setOptional(fields, "payee", s.Payee)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// LinkAddress: permanently links a native account or an asset to its reserved Ethereum address, so that contracts can
// use that address. Any actor can link an account, but only its issuer can link an asset.
type LinkAddress struct {
	// Whether `id` names an account or an asset.
	Kind api.LinkKind

	// The id of the account or asset, in hexadecimal.
	ID api.Digest

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s LinkAddress) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "link_address"}
	fields["kind"] = s.Kind
	fields["id"] = s.ID
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetVaults publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any
// actor can send the signed descriptor.
type SetVaults struct {
	// The organisation's new vault descriptor.
	Descriptor api.VaultDescriptor

	// The signature of the organisation's identity key on the descriptor.
	Signature api.Signature

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetVaults) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_vaults"}
	fields["descriptor"] = s.Descriptor
	fields["signature"] = s.Signature
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetCollection creates a collection of private records, or replaces its terms. Any actor can send the signed terms.
type SetCollection struct {
	// The collection's id, which is the hash of its version 1 terms.
	Collection api.CollectionID

	// The next version of the terms.
	Terms api.CollectionTerms

	// The signatures of all new members and more than half of the previous ones, in ascending order of organisation.
	Signatures []api.TermsSignature

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetCollection) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_collection"}
	fields["collection"] = s.Collection
	fields["terms"] = s.Terms
	fields["signatures"] = append([]api.TermsSignature{}, s.Signatures...)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// PutPrivate commits a private record that enough members have stored. A vault creates this step for `private_put`,
// and only the actor that the storage receipts name can use it.
type PutPrivate struct {
	// The record's collection.
	Collection api.CollectionID

	// The organisation that wrote the record.
	Writer api.OrganisationID

	// The salted digest of the record's fields.
	Digest api.Digest

	// The latest block time at which the storage receipts can be used, in Unix milliseconds.
	Until api.TimestampMs

	// The members' storage receipts, in ascending order of organisation.
	Receipts []api.VaultSignature

	// Optional. The current record that this one replaces, if any.
	Replaces *api.Commitment

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s PutPrivate) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "put_private"}
	fields["collection"] = s.Collection
	fields["writer"] = s.Writer
	fields["digest"] = s.Digest
	fields["until_ms"] = s.Until
	fields["receipts"] = append([]api.VaultSignature{}, s.Receipts...)
	setOptional(fields, "replaces", s.Replaces)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ErasePrivate marks a private record as permanently erased, after which the members' vaults delete it. A vault
// creates this step for `private_erase`, and any actor can send it.
type ErasePrivate struct {
	// The record's collection.
	Collection api.CollectionID

	// The record's commitment.
	Commitment api.Commitment

	// The signatures of the members' vaults, in ascending order of organisation.
	Signatures []api.VaultSignature

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ErasePrivate) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "erase_private"}
	fields["collection"] = s.Collection
	fields["commitment"] = s.Commitment
	fields["signatures"] = append([]api.VaultSignature{}, s.Signatures...)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// AdmitWallet registers an Ethereum wallet as a member of the acting admin's organisation. It needs protocol version
// 4.
type AdmitWallet struct {
	// The wallet's Ethereum address.
	Wallet api.Address

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s AdmitWallet) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "admit_wallet"}
	fields["wallet"] = s.Wallet
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// Consent lets the actor's organisation manage the account, which includes replacing its keys. It needs protocol
// version 4.
type Consent struct {
	// The organisation to which the account belongs.
	Organisation api.OrganisationID

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s Consent) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "consent"}
	fields["organisation"] = s.Organisation
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// MoveAccount moves an account to another organisation or to none. The account and each admin who agrees need this
// same step in one transaction. It needs protocol version 4.
type MoveAccount struct {
	// The account that moves.
	Account api.AccountID

	// Optional. The new organisation, or `null` for none.
	Organisation *api.OrganisationID

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s MoveAccount) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "move_account"}
	fields["account"] = s.Account
	setOptional(fields, "organisation", s.Organisation)
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// DismissAccount removes an account that has not consented from its organisation. It needs protocol version 4.
type DismissAccount struct {
	// The account to remove.
	Account api.AccountID

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s DismissAccount) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "dismiss_account"}
	fields["account"] = s.Account
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ControlAsset gives the issuer powers over a linked, freezable asset whose whole supply it holds. Powers cannot be
// added later. It needs protocol version 4.
type ControlAsset struct {
	// The asset's id.
	Asset api.AssetID

	// The powers that the issuer keeps, which include `mint` and `freeze` only if they are listed.
	Powers []api.Power

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ControlAsset) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "control_asset"}
	fields["asset"] = s.Asset
	fields["powers"] = append([]api.Power{}, s.Powers...)
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ApproveHolder adds an account to the approved holders of a controlled asset, or removes it. It needs protocol
// version 4.
type ApproveHolder struct {
	// The asset's id.
	Asset api.AssetID

	// The holder's account.
	Holder api.AccountID

	// Whether the account may receive the asset.
	Approved bool

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ApproveHolder) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "approve_holder"}
	fields["asset"] = s.Asset
	fields["holder"] = s.Holder
	fields["approved"] = s.Approved
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// PauseAsset pauses a controlled asset, or ends its pause. It needs protocol version 4.
type PauseAsset struct {
	// The asset's id.
	Asset api.AssetID

	// Whether only forced transfers can happen.
	Paused bool

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s PauseAsset) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "pause_asset"}
	fields["asset"] = s.Asset
	fields["paused"] = s.Paused
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ForceTransfer moves a holder's balance of a controlled asset without its signature. It needs protocol version 4.
type ForceTransfer struct {
	// The account that loses the amount.
	Holder api.AccountID

	// The account that receives the amount. A native account must be linked.
	To api.AccountID

	// The amount to move.
	Amount quorate.Amount

	// The public reason, such as the number of a court order. It must not be empty.
	Reason string

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ForceTransfer) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "force_transfer"}
	fields["holder"] = s.Holder
	fields["to"] = s.To
	fields["asset"], fields["amount"] = s.Amount.Asset.ID, s.Amount.Units.String()
	fields["reason"] = s.Reason
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ForceTransferFromHold takes an amount of a controlled asset out of a hold. It needs protocol version 4.
type ForceTransferFromHold struct {
	// The hold's id.
	Hold api.Word

	// The account that receives the amount. A native account must be linked.
	To api.AccountID

	// The amount to move.
	Amount quorate.Amount

	// The public reason, such as the number of a court order. It must not be empty.
	Reason string

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ForceTransferFromHold) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "force_transfer_from_hold"}
	fields["hold"] = s.Hold
	fields["to"] = s.To
	fields["asset"], fields["amount"] = s.Amount.Asset.ID, s.Amount.Units.String()
	fields["reason"] = s.Reason
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// SetDelegate replaces the powers of a controlled asset's delegate. Whoever can replace the delegate's keys can use
// them too. It needs protocol version 4.
type SetDelegate struct {
	// The asset's id.
	Asset api.AssetID

	// The delegate's account, which can be a contract. A native account must be linked.
	Delegate api.AccountID

	// The granted powers. An empty list removes the delegate.
	Powers []api.Power

	// Optional. The total that the delegate may mint from now on.
	MintLimit api.Amount

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s SetDelegate) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "set_delegate"}
	fields["asset"] = s.Asset
	fields["delegate"] = s.Delegate
	fields["powers"] = append([]api.Power{}, s.Powers...)
	setOptional(fields, "mint_limit", s.MintLimit)
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RenouncePowers gives up powers over a controlled asset for ever. It needs protocol version 4.
type RenouncePowers struct {
	// The asset's id.
	Asset api.AssetID

	// The powers to give up.
	Powers []api.Power

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RenouncePowers) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "renounce_powers"}
	fields["asset"] = s.Asset
	fields["powers"] = append([]api.Power{}, s.Powers...)
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// OfferOffice offers the office of a controlled asset to another issuer, or withdraws the offer. It needs protocol
// version 4.
type OfferOffice struct {
	// The asset's id.
	Asset api.AssetID

	// Optional. The successor's account, or `null` to withdraw the offer.
	To *api.AccountID

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s OfferOffice) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "offer_office"}
	fields["asset"] = s.Asset
	setOptional(fields, "to", s.To)
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// AcceptOffice takes the office of a controlled asset that was offered to the actor, and cancels all delegations. It
// needs protocol version 4.
type AcceptOffice struct {
	// The asset's id.
	Asset api.AssetID

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s AcceptOffice) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "accept_office"}
	fields["asset"] = s.Asset
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ApproveEscrow lets the escrow take an amount for the actor's own holds. Only an issued asset without controls needs
// this step. It needs protocol version 4.
type ApproveEscrow struct {
	// The amount that the following holds may take.
	Amount quorate.Amount

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ApproveEscrow) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "approve_escrow"}
	fields["asset"], fields["amount"] = s.Amount.Asset.ID, s.Amount.Units.String()
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// CreateHold moves an amount from the actor into the escrow. The hold needs a digest, an arbiter or both. It needs
// protocol version 4.
type CreateHold struct {
	// The amount to hold.
	Amount quorate.Amount

	// The account that a claim or the arbiter's release pays. A native account must be linked.
	Beneficiary api.AccountID

	// The block time from which the hold can only be refunded.
	Deadline time.Time

	// Optional. The SHA-256 digest of the 32 bytes that claim the hold.
	Digest *api.Word

	// Optional. The account that may decide the hold for either party.
	Arbiter *api.AccountID

	// Optional. Any value that tells the actor's holds with equal terms apart. The default is zero.
	Salt *api.Word

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s CreateHold) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "create_hold"}
	fields["asset"], fields["amount"] = s.Amount.Asset.ID, s.Amount.Units.String()
	fields["beneficiary"] = s.Beneficiary
	fields["deadline_ms"] = s.Deadline.UnixMilli()
	setOptional(fields, "digest", s.Digest)
	setOptional(fields, "arbiter", s.Arbiter)
	setOptional(fields, "salt", s.Salt)
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ClaimHold decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its
// transaction. It needs protocol version 4.
type ClaimHold struct {
	// The hold's id.
	Hold api.Word

	// The 32 bytes that hash to the hold's digest.
	Preimage api.Word

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ClaimHold) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "claim_hold"}
	fields["hold"] = s.Hold
	fields["preimage"] = s.Preimage
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ReleaseHold decides a hold for its beneficiary, as its arbiter. It needs protocol version 4.
type ReleaseHold struct {
	// The hold's id.
	Hold api.Word

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ReleaseHold) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "release_hold"}
	fields["hold"] = s.Hold
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// RefundHold decides a hold for its payer. Before the deadline, only the beneficiary and the arbiter can. It needs
// protocol version 4.
type RefundHold struct {
	// The hold's id.
	Hold api.Word

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s RefundHold) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "refund_hold"}
	fields["hold"] = s.Hold
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// PayHold pays a decided hold. Any account can do that. It needs protocol version 4.
type PayHold struct {
	// The hold's id.
	Hold api.Word

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s PayHold) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "pay_hold"}
	fields["hold"] = s.Hold
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// ForgetHold frees the storage of an empty hold after its deadline, as its payer. It needs protocol version 4.
type ForgetHold struct {
	// The hold's id.
	Hold api.Word

	// Optional. The gas limit of the `call_contract` step that this becomes. By default, it is estimated.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s ForgetHold) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "forget_hold"}
	fields["hold"] = s.Hold
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}

// CallService sends an operation to the chain's service. Its default gas limit is not estimated, but is 200,000 and 16
// for each byte. It needs protocol version 4.
type CallService struct {
	// The operation in the service's own format.
	Operation string `quorate:"binary"`

	// Optional. The gas limit of the `call_contract` step that this becomes.
	Gas uint64

	// Optional. The account for which the step acts, and which must sign the transaction. If it is absent, the step acts
	// for the transaction's sender.
	Actor api.AccountID
}

// MarshalJSON returns the step in the API's form.
func (s CallService) MarshalJSON() ([]byte, error) {
	fields := map[string]any{"type": "call_service"}
	fields["operation"] = api.Bytes(s.Operation)
	setOptional(fields, "gas", s.Gas)
	setOptional(fields, "actor", s.Actor)
	return json.Marshal(fields)
}
