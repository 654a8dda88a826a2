// Generated from openapi.json by rpc/sdk/build.sh. Do not edit.
import type * as api from "./api.js";
import { hexText, wordText } from "./contracts.js";
import { type AddressLike, type Amount, type Asset, amountFields, assetId, bytesFields, makeStep } from "./values.js";

export { deployContract } from "./contracts.js";

/** Creates an organisation. The actor must be a chain admin. */
export function registerOrganisation(step: {
  organisation: api.OrganisationId;
  name: string;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["organisation", "name", "actor"], { type: "register_organisation", organisation: step.organisation, name: step.name, actor: step.actor });
}

/** Freezes, unfreezes, closes or reopens an organisation. The accounts of a frozen or closed organisation cannot send transactions. The actor must be a chain admin. */
export function setOrganisationStatus(step: {
  organisation: api.OrganisationId;
  status: api.AccountStatus;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["organisation", "status", "actor"], { type: "set_organisation_status", organisation: step.organisation, status: step.status, actor: step.actor });
}

/** Creates an account. The actor must be a chain admin or an admin of the new account's organisation. On an open chain, any account can create a `member` account without an organisation. */
export function registerAccount(step: {
  account: AddressLike;
  roles: api.Roles;
  organisation?: api.OrganisationId | null;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "roles", "organisation", "actor"], { type: "register_account", account: step.account, roles: step.roles, organisation: step.organisation, actor: step.actor });
}

/** Replaces an account's keys and threshold. The actor must be the account itself or an admin that manages it. From protocol version 2, an organisation admin cannot replace an issuer's keys. */
export function setAccountKeys(step: {
  account: AddressLike;
  keys: Array<api.AccountKey>;
  threshold: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "keys", "threshold", "actor"], { type: "set_account_keys", account: step.account, keys: step.keys, threshold: step.threshold, actor: step.actor });
}

/** Replaces an account's roles. The actor must be an admin that manages the account. Only a chain admin can grant or revoke `issuer` or `deployer`. */
export function setAccountRoles(step: {
  account: AddressLike;
  roles: api.Roles;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "roles", "actor"], { type: "set_account_roles", account: step.account, roles: step.roles, actor: step.actor });
}

/** Freezes, unfreezes or closes an account. The actor must be an admin that manages the account, but an account can also close itself. Closing is permanent and requires that the account holds no assets. */
export function setAccountStatus(step: {
  account: AddressLike;
  status: api.AccountStatus;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "status", "actor"], { type: "set_account_status", account: step.account, status: step.status, actor: step.actor });
}

/** Assigns an account without an organisation to one. The actor must be a chain admin. If the account has already sent a transaction, it must sign too. This instruction requires protocol version 2. */
export function setAccountOrganisation(step: {
  account: AddressLike;
  organisation: api.OrganisationId;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "organisation", "actor"], { type: "set_account_organisation", account: step.account, organisation: step.organisation, actor: step.actor });
}

/** Transfers an amount of an asset from the actor to another account. */
export function transfer(step: {
  to: AddressLike;
  amount: Amount;
  memo?: string | Uint8Array;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["to", "amount", "memo", "actor"], { type: "transfer", to: step.to, ...amountFields("amount", step.amount), ...bytesFields("memo", step.memo), actor: step.actor });
}

/** Creates an asset with the actor as its issuer. The asset's id is derived from the issuer and the symbol. The actor must have the `issuer` role. */
export function createAsset(step: {
  symbol: string;
  decimals: number;
  supply: bigint;
  rules?: api.AssetRules;
  supplyMax?: bigint;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["symbol", "decimals", "supply", "rules", "supplyMax", "actor"], { type: "create_asset", symbol: step.symbol, decimals: step.decimals, supply: step.supply?.toString(), rules: step.rules, supply_max: step.supplyMax?.toString(), actor: step.actor });
}

/** Increases the supply of a mintable asset. The actor must be the asset's issuer. */
export function mint(step: {
  to: AddressLike;
  amount: Amount;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["to", "amount", "actor"], { type: "mint", to: step.to, ...amountFields("amount", step.amount), actor: step.actor });
}

/** Destroys an amount of a burnable asset from the actor's balance. */
export function burn(step: {
  amount: Amount;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["amount", "actor"], { type: "burn", ...amountFields("amount", step.amount), actor: step.actor });
}

/** Freezes or unfreezes one holder of a freezable asset. A frozen holder can neither send nor receive that asset. The actor must be the asset's issuer. From protocol version 2, a chain admin can also unfreeze a holder. */
export function freezeHolder(step: {
  asset: Asset | string;
  holder: AddressLike;
  frozen: boolean;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["asset", "holder", "frozen", "actor"], { type: "freeze_holder", asset: assetId(step.asset), holder: step.holder, frozen: step.frozen, actor: step.actor });
}

/** Writes a data entry. The actor must be the entry's owner, or the namespace's account if the entry is new. From protocol version 2, the namespace's account can also overwrite an entry whose owner is closed. */
export function putData(step: {
  namespace: AddressLike;
  key: string | Uint8Array;
  value: string | Uint8Array;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["namespace", "key", "value", "actor"], { type: "put_data", namespace: step.namespace, ...bytesFields("key", step.key), ...bytesFields("value", step.value), actor: step.actor });
}

/** Deletes a data entry. The actor must be the entry's owner. From protocol version 2, the namespace's account or the owner's admins can also delete an entry whose owner is closed. */
export function deleteData(step: {
  namespace: AddressLike;
  key: string | Uint8Array;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["namespace", "key", "actor"], { type: "delete_data", namespace: step.namespace, ...bytesFields("key", step.key), actor: step.actor });
}

/** Transfers a data entry to a new owner. The entry stays in its namespace. The actor must be the current owner. */
export function transferData(step: {
  namespace: AddressLike;
  key: string | Uint8Array;
  to: AddressLike;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["namespace", "key", "to", "actor"], { type: "transfer_data", namespace: step.namespace, ...bytesFields("key", step.key), to: step.to, actor: step.actor });
}

/** Permanently records a document's hash, to prove that the actor knew the document at the time of the block. */
export function anchorDocument(step: {
  digest: api.Digest;
  size: number;
  metadata?: string | Uint8Array;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["digest", "size", "metadata", "actor"], { type: "anchor_document", digest: step.digest, size: step.size, ...bytesFields("metadata", step.metadata), actor: step.actor });
}

/** Fails the transaction unless an account holds at least the given amount of an asset. */
export function requireBalance(step: {
  account: AddressLike;
  atLeast: Amount;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "atLeast", "actor"], { type: "require_balance", account: step.account, ...amountFields("at_least", step.atLeast), actor: step.actor });
}

/** Fails the transaction unless a data entry has the expected value, or is absent as expected. */
export function requireData(step: {
  namespace: AddressLike;
  key: string | Uint8Array;
  digest?: api.Digest | null;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["namespace", "key", "digest", "actor"], { type: "require_data", namespace: step.namespace, ...bytesFields("key", step.key), digest: step.digest, actor: step.actor });
}

/** Fails the transaction unless its block is below the given height. */
export function requireHeightBelow(step: {
  height: api.Height;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["height", "actor"], { type: "require_height_below", height: step.height, actor: step.actor });
}

/** Fails the transaction unless a private record is current, which means not replaced, erased or expired. */
export function requirePrivate(step: {
  collection: api.CollectionId;
  commitment: api.Commitment;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["collection", "commitment", "actor"], { type: "require_private", collection: step.collection, commitment: step.commitment, actor: step.actor });
}

/** Fails the transaction unless the time of its block is earlier than the given time. */
export function requireTimeBefore(step: {
  timeMs: number | string | Date;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["timeMs", "actor"], { type: "require_time_before", time_ms: step.timeMs, actor: step.actor });
}

/** Fails the transaction if the time of its block is earlier than the given time. */
export function requireTimeFrom(step: {
  timeMs: number | string | Date;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["timeMs", "actor"], { type: "require_time_from", time_ms: step.timeMs, actor: step.actor });
}

/** Adds, removes or replaces a validator, or rotates its keys, with effect from the next block. A key rotation needs the approval of that validator, and any other change needs a quorum. The instruction must be alone in its block. */
export function changeSeat(step: {
  approvals: Array<api.Approval>;
  leaves?: api.PublicKey | null;
  card?: api.Card | null;
  presence?: api.Presence | null;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["approvals", "leaves", "card", "presence", "actor"], { type: "change_seat", approvals: step.approvals, leaves: step.leaves, card: step.card, presence: step.presence, actor: step.actor });
}

/** Sets the chain parameters and the protocol version, with effect from the next block. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export function setParameters(step: {
  parameters: api.Parameters;
  rules: number;
  approvals: Array<api.Approval>;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["parameters", "rules", "approvals", "actor"], { type: "set_parameters", parameters: step.parameters, rules: step.rules, approvals: step.approvals, actor: step.actor });
}

/** Makes an account a chain admin. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export function nameAdmin(step: {
  account: AddressLike;
  approvals: Array<api.Approval>;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "approvals", "actor"], { type: "name_admin", account: step.account, approvals: step.approvals, actor: step.actor });
}

/** Sets the contract mode and the EVM chain id, with effect from the next block. The instruction needs approvals from a quorum of the validators and must be alone in its block. */
export function setContracts(step: {
  settings: api.ContractSettings;
  approvals: Array<api.Approval>;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["settings", "approvals", "actor"], { type: "set_contracts", settings: step.settings, approvals: step.approvals, actor: step.actor });
}

/** Executes a signed Ethereum transaction. It is the only step of a wrapper transaction, which the node creates for `eth_sendRawTransaction`. */
export function ethereum(step: {
  gas: number;
  raw: string | Uint8Array;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["gas", "raw", "actor"], { type: "ethereum", gas: step.gas, raw: hexText(step.raw), actor: step.actor });
}

/** Calls a contract, with the actor as sender and origin. To create a contract, call the CREATE2 factory. */
export function callContract(step: {
  address: api.Address;
  value?: bigint;
  gas?: number;
  input?: string | Uint8Array;
  payee?: string;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["address", "value", "gas", "input", "payee", "actor"], { type: "call_contract", address: step.address, value: step.value?.toString(), gas: step.gas, input: hexText(step.input), payee: step.payee, actor: step.actor });
}

/** Permanently links a native account or an asset to its reserved Ethereum address, so that contracts can use that address. Any actor can link an account, but only its issuer can link an asset. */
export function linkAddress(step: {
  kind: api.LinkKind;
  id: AddressLike;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["kind", "id", "actor"], { type: "link_address", kind: step.kind, id: step.id, actor: step.actor });
}

/** Publishes the keys and addresses of an organisation's vaults, and revokes all its other vault keys. Any actor can send the signed descriptor. */
export function setVaults(step: {
  descriptor: api.VaultDescriptor;
  signature: api.Signature;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["descriptor", "signature", "actor"], { type: "set_vaults", descriptor: step.descriptor, signature: step.signature, actor: step.actor });
}

/** Creates a collection of private records, or replaces its terms. Any actor can send the signed terms. */
export function setCollection(step: {
  collection: api.CollectionId;
  terms: api.CollectionTerms;
  signatures: Array<api.TermsSignature>;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["collection", "terms", "signatures", "actor"], { type: "set_collection", collection: step.collection, terms: step.terms, signatures: step.signatures, actor: step.actor });
}

/** Commits a private record that enough members have stored. A vault creates this step for `private_put`, and only the actor that the storage receipts name can use it. */
export function putPrivate(step: {
  collection: api.CollectionId;
  writer: api.OrganisationId;
  digest: api.Digest;
  untilMs: api.TimestampMs;
  receipts: Array<api.VaultSignature>;
  replaces?: api.Commitment | null;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["collection", "writer", "digest", "untilMs", "receipts", "replaces", "actor"], { type: "put_private", collection: step.collection, writer: step.writer, digest: step.digest, until_ms: step.untilMs, receipts: step.receipts, replaces: step.replaces, actor: step.actor });
}

/** Marks a private record as permanently erased, after which the members' vaults delete it. A vault creates this step for `private_erase`, and any actor can send it. */
export function erasePrivate(step: {
  collection: api.CollectionId;
  commitment: api.Commitment;
  signatures: Array<api.VaultSignature>;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["collection", "commitment", "signatures", "actor"], { type: "erase_private", collection: step.collection, commitment: step.commitment, signatures: step.signatures, actor: step.actor });
}

/** Registers an Ethereum wallet as a member of the acting admin's organisation. It needs protocol version 4. */
export function admitWallet(step: {
  wallet: api.Address;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["wallet", "gas", "actor"], { type: "admit_wallet", wallet: step.wallet, gas: step.gas, actor: step.actor });
}

/** Lets the actor's organisation manage the account, which includes replacing its keys. It needs protocol version 4. */
export function consent(step: {
  organisation: api.OrganisationId;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["organisation", "gas", "actor"], { type: "consent", organisation: step.organisation, gas: step.gas, actor: step.actor });
}

/** Moves an account to another organisation or to none. The account and each admin who agrees need this same step in one transaction. It needs protocol version 4. */
export function moveAccount(step: {
  account: AddressLike;
  organisation?: api.OrganisationId | null;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "organisation", "gas", "actor"], { type: "move_account", account: step.account, organisation: step.organisation, gas: step.gas, actor: step.actor });
}

/** Removes an account that has not consented from its organisation. It needs protocol version 4. */
export function dismissAccount(step: {
  account: AddressLike;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["account", "gas", "actor"], { type: "dismiss_account", account: step.account, gas: step.gas, actor: step.actor });
}

/** Gives the issuer powers over a linked, freezable asset whose whole supply it holds. Powers cannot be added later. It needs protocol version 4. */
export function controlAsset(step: {
  asset: Asset | string;
  powers: Array<api.Power>;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["asset", "powers", "gas", "actor"], { type: "control_asset", asset: assetId(step.asset), powers: step.powers, gas: step.gas, actor: step.actor });
}

/** Adds an account to the approved holders of a controlled asset, or removes it. It needs protocol version 4. */
export function approveHolder(step: {
  asset: Asset | string;
  holder: AddressLike;
  approved: boolean;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["asset", "holder", "approved", "gas", "actor"], { type: "approve_holder", asset: assetId(step.asset), holder: step.holder, approved: step.approved, gas: step.gas, actor: step.actor });
}

/** Pauses a controlled asset, or ends its pause. It needs protocol version 4. */
export function pauseAsset(step: {
  asset: Asset | string;
  paused: boolean;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["asset", "paused", "gas", "actor"], { type: "pause_asset", asset: assetId(step.asset), paused: step.paused, gas: step.gas, actor: step.actor });
}

/** Moves a holder's balance of a controlled asset without its signature. It needs protocol version 4. */
export function forceTransfer(step: {
  holder: AddressLike;
  to: AddressLike;
  amount: Amount;
  reason: string;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["holder", "to", "amount", "reason", "gas", "actor"], { type: "force_transfer", holder: step.holder, to: step.to, ...amountFields("amount", step.amount), reason: step.reason, gas: step.gas, actor: step.actor });
}

/** Takes an amount of a controlled asset out of a hold. It needs protocol version 4. */
export function forceTransferFromHold(step: {
  hold: string | Uint8Array;
  to: AddressLike;
  amount: Amount;
  reason: string;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["hold", "to", "amount", "reason", "gas", "actor"], { type: "force_transfer_from_hold", hold: wordText(step.hold), to: step.to, ...amountFields("amount", step.amount), reason: step.reason, gas: step.gas, actor: step.actor });
}

/** Replaces the powers of a controlled asset's delegate. Whoever can replace the delegate's keys can use them too. It needs protocol version 4. */
export function setDelegate(step: {
  asset: Asset | string;
  delegate: AddressLike;
  powers: Array<api.Power>;
  mintLimit?: bigint;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["asset", "delegate", "powers", "mintLimit", "gas", "actor"], { type: "set_delegate", asset: assetId(step.asset), delegate: step.delegate, powers: step.powers, mint_limit: step.mintLimit?.toString(), gas: step.gas, actor: step.actor });
}

/** Gives up powers over a controlled asset for ever. It needs protocol version 4. */
export function renouncePowers(step: {
  asset: Asset | string;
  powers: Array<api.Power>;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["asset", "powers", "gas", "actor"], { type: "renounce_powers", asset: assetId(step.asset), powers: step.powers, gas: step.gas, actor: step.actor });
}

/** Offers the office of a controlled asset to another issuer, or withdraws the offer. It needs protocol version 4. */
export function offerOffice(step: {
  asset: Asset | string;
  to?: AddressLike;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["asset", "to", "gas", "actor"], { type: "offer_office", asset: assetId(step.asset), to: step.to, gas: step.gas, actor: step.actor });
}

/** Takes the office of a controlled asset that was offered to the actor, and cancels all delegations. It needs protocol version 4. */
export function acceptOffice(step: {
  asset: Asset | string;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["asset", "gas", "actor"], { type: "accept_office", asset: assetId(step.asset), gas: step.gas, actor: step.actor });
}

/** Lets the escrow take an amount for the actor's own holds. Only an issued asset without controls needs this step. It needs protocol version 4. */
export function approveEscrow(step: {
  amount: Amount;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["amount", "gas", "actor"], { type: "approve_escrow", ...amountFields("amount", step.amount), gas: step.gas, actor: step.actor });
}

/** Moves an amount from the actor into the escrow. The hold needs a digest, an arbiter or both. It needs protocol version 4. */
export function createHold(step: {
  amount: Amount;
  beneficiary: AddressLike;
  deadlineMs: number | string | Date;
  digest?: string | Uint8Array;
  arbiter?: AddressLike;
  salt?: string | Uint8Array;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["amount", "beneficiary", "deadlineMs", "digest", "arbiter", "salt", "gas", "actor"], { type: "create_hold", ...amountFields("amount", step.amount), beneficiary: step.beneficiary, deadline_ms: step.deadlineMs, digest: wordText(step.digest), arbiter: step.arbiter, salt: wordText(step.salt), gas: step.gas, actor: step.actor });
}

/** Decides a hold for its beneficiary, and publishes the preimage. Send it as the only step of its transaction. It needs protocol version 4. */
export function claimHold(step: {
  hold: string | Uint8Array;
  preimage: string | Uint8Array;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["hold", "preimage", "gas", "actor"], { type: "claim_hold", hold: wordText(step.hold), preimage: wordText(step.preimage), gas: step.gas, actor: step.actor });
}

/** Decides a hold for its beneficiary, as its arbiter. It needs protocol version 4. */
export function releaseHold(step: {
  hold: string | Uint8Array;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["hold", "gas", "actor"], { type: "release_hold", hold: wordText(step.hold), gas: step.gas, actor: step.actor });
}

/** Decides a hold for its payer. Before the deadline, only the beneficiary and the arbiter can. It needs protocol version 4. */
export function refundHold(step: {
  hold: string | Uint8Array;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["hold", "gas", "actor"], { type: "refund_hold", hold: wordText(step.hold), gas: step.gas, actor: step.actor });
}

/** Pays a decided hold. Any account can do that. It needs protocol version 4. */
export function payHold(step: {
  hold: string | Uint8Array;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["hold", "gas", "actor"], { type: "pay_hold", hold: wordText(step.hold), gas: step.gas, actor: step.actor });
}

/** Frees the storage of an empty hold after its deadline, as its payer. It needs protocol version 4. */
export function forgetHold(step: {
  hold: string | Uint8Array;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["hold", "gas", "actor"], { type: "forget_hold", hold: wordText(step.hold), gas: step.gas, actor: step.actor });
}

/** Sends an operation to the chain's service. Its default gas limit is not estimated, but is 200,000 and 16 for each byte. It needs protocol version 4. */
export function callService(step: {
  operation: string | Uint8Array;
  gas?: number;
  actor?: AddressLike;
}): api.StepInput {
  return makeStep(step, ["operation", "gas", "actor"], { type: "call_service", ...bytesFields("operation", step.operation), gas: step.gas, actor: step.actor });
}
