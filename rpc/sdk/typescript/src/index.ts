/** The TypeScript SDK for Quorate. Start with {@link Client}. */
export { Account, type Payment, type SendOptions } from "./account.js";
export type * as api from "./api.js";
export { Client, type ClientOptions, type EventOptions, type StreamOptions } from "./client.js";
export { type CallOptions, Contract, type DeployOptions } from "./contract.js";
export type { Deployment } from "./contracts.js";
export type { Decoded, DecodedLog } from "./decoded.js";
export * as encoding from "./encoding.js";
export * from "./errors.js";
export { type Checkpoint, FileCheckpoint } from "./checkpoints.js";
export type { NodeOptions, Sign, TlsOptions } from "./platform.js";
export {
  type CommittingTransaction,
  DisclosedRecord,
  Disclosure,
  type Erasure,
  type Fields,
  PrivateRecord,
  type RecordFields,
  type StoredRecord,
  UnexaminedRecord,
} from "./private-records.js";
export { type ContractTrust, type GenesisSource, Proof, type ProvenCode, type ProvenLogs, type ProvenResponse } from "./proof.js";
export { NativeProvider, ProviderRpcError } from "./provider.js";
export { type AssetMovement, Committed, Receipt, TransactionEvent } from "./records.js";
export { PaymentRequest, type PaymentReview, type ReferenceState, type RequestReview, type RequestedPayment } from "./requests.js";
export { Assertion, type KeyKind } from "./signatures.js";
export { LocalSigner, Signer } from "./signers.js";
export type { CompilerOutput, SolidityArgument, Variable } from "./solidity.js";
export { type Movement, Statement, type StatementOptions, type StatementProofOptions } from "./statement.js";
export * as steps from "./steps.js";
export { type Approval, type Approvals, Description, TransactionFile } from "./transaction-file.js";
export { Address, type AddressLike, Amount, Asset, type AssetJson } from "./values.js";
export { Collection, type PutOptions, type RecordListOptions, Vault, type VaultOptions } from "./vault.js";
export { type Eip1193Provider, type Passkey, PasskeySigner, WalletSigner } from "./wallets.js";
