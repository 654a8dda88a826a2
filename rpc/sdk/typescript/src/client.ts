/** The client, which reads from nodes, verifies their responses and streams events. */
import { Account } from "./account.js";
import type * as api from "./api.js";
import { fromHex, toBytes, toHex } from "./bytes.js";
import { type Checkpoint, FileCheckpoint } from "./checkpoints.js";
import { Contract, type DeployOptions, deployment } from "./contract.js";
import { Core } from "./core.js";
import { Driver } from "./driver.js";
import { InvalidInput, Rejected, Unavailable } from "./errors.js";
import { checkNames } from "./options.js";
import type { NodeOptions, TlsOptions } from "./platform.js";
import { type GenesisSource, Proof, genesisHex } from "./proof.js";
import { Receipt, TransactionEvent } from "./records.js";
import { type PaymentRequest, type ReferenceState, type RequestReview, type RequestedPayment, paymentJson, requestOf, reviewOf } from "./requests.js";
import { Signer } from "./signers.js";
import type { CompilerOutput, SolidityArgument } from "./solidity.js";
import { Statement, type StatementJson, type StatementOptions, type StatementProofOptions } from "./statement.js";
import { type Approvals, Description, TransactionFile } from "./transaction-file.js";
import { Address, type AddressLike, Amount, Asset, type AssetJson, assetId } from "./values.js";
import { Vault, type VaultOptions } from "./vault.js";

/** The settings of a {@link Client}. */
export interface ClientOptions {
  /** With the genesis document, the client verifies responses. Without it, it trusts the nodes. */
  genesis?: GenesisSource;
  /** A recent validator set (`EPOCH:HASH`) from a source that you trust, which protects against stolen keys of earlier epochs. */
  trustedCheckpoint?: string;
  /** The path of the file in which the client remembers the verified validator sets between runs. It needs Node.js. */
  trustFile?: string;
  /** The URL of a node's Ethereum API, which only `Account.provider` needs. */
  ethereum?: string | NodeOptions;
  /** The API token for the nodes that are given only by their URL. */
  token?: string;
  /** The TLS settings for the nodes that are given only by their URL. */
  tls?: TlsOptions;
  /** The time in milliseconds for which a call tries to learn the outcome of a transaction. The default is 60,000. */
  timeoutMs?: number;
  /** The time limit of one request, in milliseconds. The default is 10,000. */
  requestTimeoutMs?: number;
  /**
   * If an account's first signature would give its consent to an organisation, the call throws `InvalidInput` with the reason
   * `consent_refused`, unless this is that organisation's id. An id or `refuse` also refuses a step that consents to any other.
   * The default is the environment variable `QUORATE_CONSENT`.
   */
  consent?: string;
  /**
   * Whether a new hold with a digest may have less than three hours until its deadline, and a claim less than ten minutes. By
   * default, such a call throws `InvalidInput` with the reason `short_deadline`.
   */
  allowShortDeadlines?: boolean;
  /**
   * Whether a claim may take the rest of a hold from which forced transfers have taken a part. By default, such a claim throws
   * `InvalidInput` with the reason `seized_hold`.
   */
  allowSeizedHolds?: boolean;
  /** Allows a payment to an address at which nobody may be able to spend. */
  allowUncheckedPayees?: boolean;
  /** Allows a change of an account's keys after which fewer of its present keys suffice. */
  allowWeakerKeys?: boolean;
  /** Allows the latest state of a node that is catching up or reaches no quorum. */
  allowStale?: boolean;
  /** Accepts a block of an ended epoch on its signatures alone, without downloading the headers up to the epoch's end. */
  allowRetiredKeys?: boolean;
  /** Allows a token for an http URL that is not on loopback, although the network can read it. */
  allowHttpToken?: boolean;
}

/** The options of a stream of events or blocks. */
export interface StreamOptions {
  /** The cursor after which the stream starts if the checkpoint has none. */
  since?: string;
  /** The storage for the stream's position or, in Node.js, the path of a file for it. */
  checkpoint?: string | Checkpoint;
  /** Ends the stream with the signal's reason. */
  signal?: AbortSignal;
}

/** The options of {@link Client.events}. */
export interface EventOptions extends StreamOptions {
  /** Only the transactions that involve this account. */
  account?: AddressLike;
  /** Further conditions, in the query syntax of `tx_search`. */
  query?: string;
}

interface AnyPage<Item> {
  items?: Item[];
  movements?: Item[];
  next?: string | null;
  height?: number;
  first_block?: number;
}

/** A client of one or more nodes of a chain. It fails over between them, and connects on its first request. */
export class Client {
  /** The chain's native asset. */
  readonly native: Asset;
  readonly #core = new Core();
  readonly #driver: Driver;

  /** Creates a client of the nodes with these URLs. It uses the first one until that fails. */
  constructor(nodes: string | (string | NodeOptions)[], options: ClientOptions = {}) {
    checkNames(options, [
      "genesis", "trustedCheckpoint", "trustFile", "ethereum", "token", "tls", "timeoutMs", "requestTimeoutMs", "consent",
      "allowShortDeadlines", "allowSeizedHolds", "allowUncheckedPayees", "allowWeakerKeys", "allowStale", "allowRetiredKeys",
      "allowHttpToken",
    ]);
    const complete = (node: string | NodeOptions): NodeOptions => (typeof node === "string" ? { url: node, token: options.token, tls: options.tls } : node);
    const known = [nodes].flat().map(complete);
    const ethereum = options.ethereum === undefined ? [] : [complete(options.ethereum)];
    const core = this.#core;
    core.run("connect", {
      urls: known.map((node) => node?.url),
      ethereum: ethereum[0]?.url,
      genesis: options.genesis === undefined ? undefined : genesisHex(options.genesis),
      trusted_checkpoint: options.trustedCheckpoint,
      trust_file: options.trustFile,
      timeout_ms: options.timeoutMs,
      request_timeout_ms: options.requestTimeoutMs,
      consent: options.consent || globalThis.process?.env?.QUORATE_CONSENT,
      allow_short_deadlines: options.allowShortDeadlines,
      allow_seized_holds: options.allowSeizedHolds,
      allow_unchecked_payees: options.allowUncheckedPayees,
      allow_weaker_keys: options.allowWeakerKeys,
      allow_stale: options.allowStale,
      allow_retired_keys: options.allowRetiredKeys,
      allow_http_token: options.allowHttpToken,
      token_urls: [...known, ...ethereum].filter((node) => node?.token).map((node) => node.url),
    });
    this.native = new Asset(core.run("native") as AssetJson);
    this.#driver = new Driver(core, [...known, ...ethereum]);
  }

  /** Calls a method of the API. Those that have proofs, except `statement`, are verified if the client has a genesis document. */
  async call<M extends keyof api.Methods>(method: M, params?: api.Methods[M]["params"]): Promise<api.Methods[M]["result"]> {
    return (await this.#driver.run("call", { method, params: params ?? {} })) as api.Methods[M]["result"];
  }

  /**
   * Yields the items of all pages of a list, or the movements of a statement, without verifying them. If pruned blocks are
   * missing from the list, it throws `Rejected` with the reason `pruned` after the last item.
   */
  async *list<M extends keyof api.Lists>(method: M, params?: api.Methods[M]["params"]): AsyncGenerator<api.Lists[M], void> {
    let cursor = params?.cursor ?? undefined;
    let first = 0;
    let height: number | undefined;
    do {
      const request = { method, params: { ...params, cursor }, page_height: height };
      const page = (await this.#driver.run("call", request)) as AnyPage<api.Lists[M]>;
      const items = page.items ?? page.movements;
      if (items === undefined) throw new InvalidInput(`the method ${method} has no pages. Use client.call()`);
      yield* items;
      if (page.next && page.next === cursor) throw new Unavailable("the node returned the same cursor again");
      cursor = page.next ?? undefined;
      height = page.height;
      first = Math.max(first, page.first_block ?? 0);
    } while (cursor !== undefined);
    if (first > 0) {
      const message = `the list is incomplete, because the node has no blocks before height ${first}. Set \`from\`, or use an archive node`;
      throw new Rejected(message, { reason: "pruned", data: { reason: "pruned", first } });
    }
  }

  /**
   * Returns a whole account statement, which is verified if the client has a genesis document. The node must have `history`
   * turned on. To read a long statement in constant memory, use {@link list}.
   */
  async statement(address: AddressLike, options: StatementOptions = {}): Promise<Statement> {
    checkNames(options, ["asset", "from", "to"]);
    const params = { address, asset: options.asset && assetId(options.asset), from: options.from, to: options.to };
    return new Statement((await this.#driver.run("statement", { params })) as StatementJson);
  }

  /** Yields the proof of a statement or, if it is too large for one, the proofs of consecutive periods, oldest first. */
  async *statementProofs(address: AddressLike, options: StatementProofOptions = {}): AsyncGenerator<Proof, void> {
    checkNames(options, ["asset", "from", "to", "allowOtherPayments"]);
    const { asset, from, to, allowOtherPayments } = options;
    let params: object | null = { address, asset: asset && assetId(asset), from, to, allow_other_payments: allowOtherPayments };
    while (params) {
      const part = (await this.#driver.run("statement_part", { params })) as { proof: string; rest: object | null };
      yield new Proof(part.proof);
      params = part.rest;
    }
  }

  /** Returns the chain's id, from the genesis document or else from a node. */
  async chainId(): Promise<string> {
    return (await this.#driver.run("chain_id", {})) as string;
  }

  /** Returns the account that the signers act for. By default, it is the one that was created with the first key. */
  account(signers: Signer | Signer[], address?: AddressLike): Account {
    const all = [signers].flat();
    if (all.length === 0 || !all.every((signer) => signer instanceof Signer)) {
      throw new InvalidInput("an account needs a signer, such as `await Signer.fromFile(PATH)`");
    }
    return new Account(this, this.#driver, all, new Address(address ?? all[0]));
  }

  /** Returns the vault of one node of your own organisation, for private data. Only that node receives its token and the records. */
  vault(options: VaultOptions): Vault {
    checkNames(options, ["url", "token", "tls", "timeoutMs"]);
    const { timeoutMs, ...node } = options;
    const settings = { url: node.url, timeout_ms: timeoutMs };
    this.#core.run("private_connect", { vault: settings });
    return new Vault(new Driver(this.#core, [node]), settings);
  }

  /** Signs a vault descriptor with the organisation's identity key, and returns the step that publishes it. */
  async signVaults(descriptor: api.VaultDescriptor, identity: Signer): Promise<api.StepInput> {
    return (await this.#driver.run("sign_vaults", { descriptor, signer: identity.publicKey }, [identity])) as api.StepInput;
  }

  /**
   * Signs terms with an organisation's identity key, for `steps.setCollection`. Terms after version 1 need `collection`. Confirm
   * each member's id with that member before you sign.
   */
  async signTerms(terms: api.CollectionTerms, identity: Signer, collection?: string): Promise<{ collection: string; signature: api.TermsSignature }> {
    const signed = await this.#driver.run("sign_terms", { terms, collection, signer: identity.publicKey }, [identity]);
    return signed as { collection: string; signature: api.TermsSignature };
  }

  /**
   * Returns the contract at an address, or the ERC-20 token of a linked asset, which needs no ABI. The default storage layout
   * is the one in the artifact, if `abi` is an artifact that has one.
   */
  contract(address: string | Asset, abi?: CompilerOutput, options: { layout?: CompilerOutput } = {}): Contract {
    checkNames(options, ["layout"]);
    return new Contract(this.#driver, address, abi, options.layout);
  }

  /** Returns the contract that an artifact will become, and the step that deploys it, for `send` or `prepare`. */
  deployment(artifact: CompilerOutput, args: SolidityArgument[] = [], options: DeployOptions & { actor?: AddressLike } = {}): { contract: Contract; step: api.StepInput } {
    return deployment(this.#driver, artifact, args, options);
  }

  /** Looks up the asset that `issuer` created with this symbol. */
  async asset(symbol: string, issuer: AddressLike): Promise<Asset> {
    return new Asset((await this.#driver.run("asset", { symbol, issuer })) as AssetJson);
  }

  /** Looks up an asset by its id. */
  async assetById(id: string): Promise<Asset> {
    return new Asset((await this.#driver.run("asset_by_id", { id })) as AssetJson);
  }

  /** Returns an account's balance of an asset, now or after the block at `height`. */
  async balance(address: AddressLike, asset: Asset, options: { height?: number } = {}): Promise<Amount> {
    checkNames(options, ["height"]);
    return new Amount(asset, BigInt((await this.#driver.run("balance", { address, asset, ...options })) as string));
  }

  /**
   * Returns the height of the last block at or before a time. A year, month or day stands for its end in UTC. A client with a
   * genesis document verifies the times of that block and, if the node reports one, of the next.
   */
  async heightAt(time: string | Date): Promise<number> {
    return (await this.#driver.run("height_at", { time })) as number;
  }

  /**
   * Runs a read-only query of the chain's service, and returns the reply. Text is sent as UTF-8.
   *
   * A client with a genesis document needs the URLs of a quorum of the validators, which it asks in turn. Their signed result
   * reflects every operation that was committed before the call. Any other client trusts one node.
   *
   * Throws `Rejected` with the `reason` `query_failed` if the service refuses, and `Unavailable` if too few validators agree.
   */
  async queryService(query: string | Uint8Array): Promise<Uint8Array> {
    if (typeof query !== "string" && !(query instanceof Uint8Array)) throw new InvalidInput("the query must be text or a Uint8Array");
    return fromHex((await this.#driver.run("query_service", { query: toHex(toBytes(query)) })) as string);
  }

  /** Reports what became of a transaction, which is given by its id or, more conclusively, by its signed bytes. */
  status(transaction: string | Uint8Array): Promise<api.TxStatusView> {
    return typeof transaction === "string" ? this.call("tx_status", { id: transaction }) : this.call("signed_tx_status", { tx: toHex(transaction) });
  }

  /**
   * Calls a method such as `account`, and returns the response with everything that is needed to verify it offline. For a
   * statement, use {@link statementProofs}.
   */
  async proof<M extends keyof api.Methods>(method: M, params: api.Methods[M]["params"]): Promise<Proof> {
    return new Proof((await this.#driver.run("proof", { method, params })) as string);
  }

  /** Describes a transaction file for a signer, with the symbols and decimals that the chain has, and counts its approvals. */
  async review(file: TransactionFile): Promise<Description> {
    return new Description((await this.#driver.run("review", { file: toHex(file.data) })) as api.Description);
  }

  /** Checks a transaction file against the current nonce, keys and thresholds of its accounts. */
  async approvals(file: TransactionFile): Promise<Approvals> {
    return (await this.#driver.run("approvals", { file: toHex(file.data) })) as Approvals;
  }

  /** Returns a copy with one more signature, or throws `InvalidInput` if the file is void or the key cannot sign for it. */
  async approve(file: TransactionFile, signer: Signer): Promise<TransactionFile> {
    const signed = await this.#driver.run("approve", { file: toHex(file.data), signer: signer.publicKey }, [signer]);
    return new TransactionFile((signed as { text: string }).text);
  }

  /**
   * Submits a transaction file, and returns its receipt once it has succeeded. It is safe to repeat this.
   *
   * Throws the errors of {@link Account.send}, except `SignerFailed`. `InvalidInput` also means that the file is for another chain
   * or has an invalid signature, and `NeverCommitted` that another transaction has used the file's nonce.
   */
  async submit(file: TransactionFile): Promise<Receipt> {
    return new Receipt(this, await this.#driver.run("submit", { file: toHex(file.data) }));
  }

  /** Describes a payment request for its approvers, and reports its state, which is verified if the client has a genesis document. */
  async reviewRequest(request: PaymentRequest): Promise<RequestReview> {
    return reviewOf(await this.#driver.run("request_review", { request: toHex(request.data) }));
  }

  /**
   * Returns a copy with one more approval, which cannot be taken back. The signer signs once for every 21 payments.
   *
   * Throws `InvalidInput` if the key is not one of the payer's, or with the reason `request_closed` if the request is not open.
   */
  async approveRequest(request: PaymentRequest, signer: Signer): Promise<PaymentRequest> {
    return requestOf(await this.#driver.run("request_approve", { request: toHex(request.data), signer: signer.publicKey }, [signer]));
  }

  /** Returns a copy with a signed decline, whose reason has at most 280 bytes. The other keys can still approve the request. */
  async declineRequest(request: PaymentRequest, signer: Signer, reason = ""): Promise<PaymentRequest> {
    return requestOf(await this.#driver.run("request_decline", { request: toHex(request.data), signer: signer.publicKey, reason }, [signer]));
  }

  /**
   * Submits an approved payment request, and returns its review once it has taken effect completely. It is safe to repeat this.
   *
   * Throws `InvalidInput` with the reason `not_approved` if approvals are missing, and with `would_fail` if the payer lacks the
   * funds or a simulation fails. The approvals stay valid then. With the reason `not_carried_out`, the request has ended
   * in another state, and {@link reviewRequest} shows which payments were made. It can also throw the errors of {@link submit}.
   */
  async submitRequest(request: PaymentRequest): Promise<RequestReview> {
    return reviewOf(await this.#driver.run("request_submit", { request: toHex(request.data) }));
  }

  /** Reports for each payment whether it was made. The result is verified if the client has a genesis document. */
  async referenceStates(payer: AddressLike, payments: RequestedPayment[]): Promise<ReferenceState[]> {
    const args = { payer: new Address(payer).hex, payments: payments.map(paymentJson) };
    return (await this.#driver.run("request_reference_states", args)) as ReferenceState[];
  }

  /**
   * Opens a stream of the matching committed transactions, in chain order and without end.
   *
   * The stream starts after the checkpoint's cursor, or else after `since`. Without either, it starts at the first block if
   * there is a checkpoint, and otherwise with this call. An event's cursor is stored when you ask for the next event, so the
   * last event can come again after a crash or a `break`.
   *
   * @param options
   */
  events({ account, query, ...options }: EventOptions = {}): AsyncGenerator<TransactionEvent, never> {
    const conditions = ["type = transaction", query, account === undefined ? "" : `account = ${new Address(account)}`];
    return this.#events(this.#open(conditions.filter(Boolean).join(" AND "), options));
  }

  async *#events(notices: AsyncGenerator<api.Notice, never>): AsyncGenerator<TransactionEvent, never> {
    for (;;) {
      const notice = (await notices.next()).value;
      if (notice.type !== "transaction") throw new InvalidInput("use client.blocks() to follow blocks");
      yield new TransactionEvent(notice);
    }
  }

  /** Opens a stream of the committed blocks, which starts and resumes as that of {@link events} does. */
  blocks(options: StreamOptions = {}): AsyncGenerator<api.BlockNotice, never> {
    return this.#open("type = block", options) as AsyncGenerator<api.BlockNotice, never>;
  }

  #open(query: string, options: StreamOptions): AsyncGenerator<api.Notice, never> {
    const startsNow = options.since === undefined && options.checkpoint === undefined;
    const first = startsNow ? this.#driver.run("open_events", { query }, [], options.signal) : undefined;
    // The stream may never be read. Otherwise its first read throws the error.
    first?.catch(() => {});
    return this.#notices(query, options, first);
  }

  async *#notices(query: string, options: StreamOptions, first?: Promise<unknown>): AsyncGenerator<api.Notice, never> {
    checkNames(options, ["since", "checkpoint", "signal"]);
    const store = typeof options.checkpoint === "string" ? new FileCheckpoint(options.checkpoint) : options.checkpoint;
    let saved = await store?.load();
    let cursor = saved ?? options.since ?? (store && "0");
    for (;;) {
      const page = (await (first ?? this.#driver.run("poll_events", { query, since: cursor }, [], options.signal))) as api.EventsView;
      first = undefined;
      for (const notice of [...page.notices, undefined]) {
        options.signal?.throwIfAborted();
        if (notice) yield notice;
        cursor = (notice ?? page).cursor;
        if (cursor !== saved) await store?.save((saved = cursor));
      }
    }
  }
}
