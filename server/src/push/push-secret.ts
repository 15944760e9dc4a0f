// Manages the cluster's secret for Web Push and for mailbox tickets. One row of the META group holds a copy of it for
// each node, encrypted to that node's key. The first node that needs the secret creates it. A node without a copy adds
// its public key to the row, and a node that has the secret then adds the copy. If no current node has a copy, as after
// a restore, a new secret is created. An encrypted cluster backup still brings back the old keys for Web Push, because
// with new keys a closed browser would get no pushes, and so might never subscribe again.

import { createPrivateKey, randomBytes } from 'node:crypto';
import { SerialQueue } from '@rockpool/async/serial-queue';
import { type Cluster, META, readNodeFiles } from '@rockpool/cluster';
import { type Bytes, equalBytes, sha256Bytes, toHex, utf8 } from '@rockpool/protocol';
import { PUSH_CLUSTER_VERSION } from '../directory/apply-push-key.ts';
import { type CommandOf, encodeCommand } from '../directory/commands.ts';
import { decodeEvent } from '../directory/events.ts';
import { PUSH_KEY_KEY, RESTORED_PUSH_KEYS_KEY } from '../directory/keys.ts';
import { type PushKeyRow, pushKeyRow, restoredPushKeysRow } from '../directory/push-key-row.ts';
import { bytesOf } from '../node-states.ts';
import { decrypt, deriveKeyPair, encrypt, type KeyPair, keyPairOf } from './seals.ts';

const INFO = utf8('rockpool/push-secret/v1');
/** A change of the row or of the nodes starts a check at once, so this timer only serves to retry a failed check. */
const CHECK_EVERY_MS = 60_000;
const COMMIT_TIMEOUT_MS = 3_000;

export interface SecretHolder {
  /** The node's id is in hex, like the ids in `listed`. */
  readonly id: string;
  readonly key: KeyPair;
  /** Lists the ids of the cluster's other nodes. */
  readonly listed: readonly string[];
  /** This is the secret that the node decrypted earlier, perhaps with a key that it has renewed since. */
  readonly known: Bytes | undefined;
}

/** Resolves with the secret, if this node can get it, and with the row that this node should write, if any. */
export async function nextStep(
  row: PushKeyRow | undefined,
  { id, key, listed, known }: SecretHolder,
): Promise<{ readonly secret?: Bytes; readonly next?: PushKeyRow }> {
  const { version = 0, nodes: before = [] } = row ?? {};
  const own = before.find((node) => toHex(node.id) === id && equalBytes(node.point, key.point));
  const self = own ?? { id: bytesOf(id), point: key.point };
  const others = before.filter((node) => listed.includes(toHex(node.id)));
  const isCurrent = row !== undefined && known && equalBytes(sha256Bytes(known), row.hash);
  const secret = isCurrent ? known : own?.sealed && (await decrypt(key, own.sealed, INFO));
  if (
    row !== undefined &&
    secret === undefined &&
    others.some(({ sealed: encrypted }) => encrypted)
  )
    return own ? {} : { next: { ...row, version: version + 1, nodes: [...others, self] } };
  const wanted = [...others, self];
  if (
    secret &&
    wanted.length === before.length &&
    wanted.every(({ sealed: encrypted }) => encrypted)
  )
    return { secret };
  const shared = secret ?? randomBytes(32);
  const nodes = await Promise.all(
    wanted.map(async (node) =>
      secret && node.sealed ? node : { ...node, sealed: await encrypt(node.point, shared, INFO) },
    ),
  );
  const next = { version: version + 1, hash: sha256Bytes(shared), nodes };
  return secret ? { secret, next } : { next };
}

export interface PushKeys {
  readonly vapid: KeyPair;
  readonly seal: KeyPair;
}

export class PushSecret {
  readonly #cluster: Cluster;
  readonly #dataDir: string;
  readonly #onFailure: (error: unknown) => void;
  #onRenewed = () => {};
  #secret: Bytes | undefined;
  #keys: { readonly secret: Bytes; readonly keys: PushKeys } | undefined;
  readonly #checks = new SerialQueue();
  #pendingGet: Promise<void> | undefined;

  constructor(cluster: Cluster, dataDir: string, onFailure: (error: unknown) => void) {
    this.#cluster = cluster;
    this.#dataDir = dataDir;
    this.#onFailure = onFailure;
  }

  /**
   * `onRenewed` is called when another secret replaces the secret that this node had. Returns a function that stops the
   * checks.
   */
  start(onRenewed: () => void): () => void {
    this.#onRenewed = onRenewed;
    const check = () => void this.check();
    this.#cluster.onEvent(({ slot, event }) => {
      const decoded = slot === META ? decodeEvent(event) : undefined;
      if (decoded?.ok && decoded.value.event === 'pushKeyChanged') check();
    });
    this.#cluster.nodes.onMembersChange(check);
    this.#cluster.onReplaced(check);
    const timer = setInterval(check, CHECK_EVERY_MS).unref();
    check();
    return () => clearInterval(timer);
  }

  /** Adds missing copies of the secret to its row, such as one for this node's renewed key. Never rejects. */
  check(): Promise<void> {
    return this.#enqueueCheck(false);
  }

  /** Resolves with undefined while this node waits for its copy of the secret, or cannot write the first copy. */
  async get(): Promise<Bytes | undefined> {
    if (this.#secret !== undefined) return this.#secret;
    this.#pendingGet ??= this.#enqueueCheck(true).finally(() => {
      this.#pendingGet = undefined;
    });
    await this.#pendingGet;
    return this.#secret;
  }

  /** Resolves with undefined whenever `get()` does. Otherwise the result is the same object until the secret changes. */
  async pushKeys(): Promise<PushKeys | undefined> {
    const secret = await this.get();
    if (secret === undefined) return undefined;
    if (secret === this.#keys?.secret) return this.#keys.keys;
    const row = await this.#cluster.get(META, RESTORED_PUSH_KEYS_KEY);
    const restored = row && restoredPushKeysRow.decode(row);
    const pairFor = (use: keyof PushKeys) =>
      restored ? keyPairOf(restored[use]) : deriveKeyPair(secret, use);
    this.#keys = { secret, keys: { vapid: pairFor('vapid'), seal: pairFor('seal') } };
    return this.#keys.keys;
  }

  /** Makes a backup of the cluster. The keys for Web Push are included only if the backup will be encrypted. */
  async backup(isEncrypted: boolean): Promise<AsyncGenerator<Bytes>> {
    if (!isEncrypted) return this.#cluster.backup([RESTORED_PUSH_KEYS_KEY, null]);
    await this.check();
    const keys = this.#secret && (await this.pushKeys());
    if (keys === undefined) return this.#cluster.backup();
    const scalarOf = ({ jwk }: KeyPair) => new Uint8Array(Buffer.from(jwk.d, 'base64url'));
    const row = restoredPushKeysRow.encode({
      vapid: scalarOf(keys.vapid),
      seal: scalarOf(keys.seal),
    });
    const bytes = await this.#cluster.backup([RESTORED_PUSH_KEYS_KEY, row]);
    await this.check();
    if (this.#secret === this.#keys?.secret && keys === this.#keys?.keys) return bytes;
    // The keys were renewed meanwhile, and a restore must not bring back the former ones.
    await bytes.return(undefined);
    return this.backup(isEncrypted);
  }

  /**
   * Builds the command that replaces the secret, and with it all derived keys. Nodes that are down get a copy too.
   * Rejects with ClusterError.
   */
  async renewal(): Promise<Omit<CommandOf<'renewPushKey'>, 'v'>> {
    await this.#cluster.barrier(META, { timeoutMs: COMMIT_TIMEOUT_MS });
    const row = await this.#row();
    const nodes = row?.nodes.map(({ id, point }) => ({ id, point })) ?? [];
    const holder = { ...(await this.#holder()), known: undefined };
    const { next } = await nextStep(row && { ...row, nodes }, holder);
    if (next === undefined) throw new Error('a row without copies gets a new secret');
    return { kind: 'renewPushKey', ...next };
  }

  #enqueueCheck(isNeeded: boolean): Promise<void> {
    return this.#checks.run(() => this.#check(isNeeded)).catch(this.#onFailure);
  }

  async #check(isNeeded: boolean): Promise<void> {
    const cluster = this.#cluster;
    if (cluster.clusterVersion < PUSH_CLUSTER_VERSION) return;
    if (!isNeeded && (await cluster.get(META, PUSH_KEY_KEY)) === undefined) return;
    if ((await this.#read()) === undefined) return;
    // The row is read again after a Raft read barrier. With an outdated list of nodes, a new node's copy would be lost.
    const limit = { timeoutMs: COMMIT_TIMEOUT_MS };
    await cluster.barrier(META, limit);
    const next = await this.#read();
    if (next === undefined) return;
    await cluster.submit(META, encodeCommand({ kind: 'setPushKey', ...next }), limit);
    await this.#read();
  }

  /** Reads the secret from the row, and returns the row that should be written instead, if any. */
  async #read(): Promise<PushKeyRow | undefined> {
    const { secret, next } = await nextStep(await this.#row(), await this.#holder());
    const former = this.#secret;
    this.#secret = secret;
    if (former !== undefined && former !== secret) this.#onRenewed();
    return next;
  }

  async #row(): Promise<PushKeyRow | undefined> {
    const stored = await this.#cluster.get(META, PUSH_KEY_KEY);
    return stored && pushKeyRow.decode(stored);
  }

  async #holder(): Promise<SecretHolder> {
    const { identity, nodes } = this.#cluster;
    const { key } = await readNodeFiles(this.#dataDir);
    const { d = '' } = createPrivateKey(key.key).export({ format: 'jwk' });
    return {
      id: identity.nodeId,
      key: keyPairOf(Buffer.from(d, 'base64url')),
      listed: nodes.peers().map(({ node }) => node.id),
      known: this.#secret,
    };
  }
}
