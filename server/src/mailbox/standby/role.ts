// [STBY-3] [STBY-4] Whether this mailbox is the active one or a standby. It sends the heartbeats, and follows the nodes' choice.

import { setTimeout as sleep } from 'node:timers/promises';
import { decodeKnownFields, encodeCbor } from '@rockpool/protocol';
import type { FastifyBaseLogger } from 'fastify';
import { readShortBody } from '../../http/short-body.ts';
import {
  type Choice,
  HEARTBEAT_ANSWER_BYTES_MAX,
  HEARTBEAT_EVERY_MS,
  HEARTBEAT_PATH,
  type Heartbeat,
  type HeartbeatAnswer,
  heartbeatAnswerShape,
  keyFor,
  newerChoice,
  termAfter,
} from '../../node-messages/mailbox-heartbeat.ts';
import { CBOR_TYPE } from '../../push/signers.ts';
import type { Backups } from '../backup/backups.ts';
import { Refusal } from '../refusal.ts';
import type { StoreKeeper } from '../store-keeper.ts';
import { BackupCopy } from './backup-copy.ts';
import { PeerLink } from './peer-link.ts';
import { type RoleFile, writeRoleFile } from './role-file.ts';

/** An active mailbox that no node has confirmed for this long may have been replaced. */
const LEASE_MS = 8_000;
/** A request waits for a takeover, since a refused device would pause longer and longer. */
const HOLD_MS = 12_000;
const ASK_TIMEOUT_MS = 2_000;
/** The pause between heartbeats while no device can be served. */
const HURRY_MS = 500;
const BROKEN_AFTER_MS = 10_000;
const SAVE_EVERY_MS = 3600_000;
/** How nodes below level 3 answer, and a proxy that leads nowhere. */
const NOT_CHOOSING = [400, 404];

export interface RoleParts {
  readonly dataDir: string;
  readonly address: string;
  readonly secret: string;
  readonly nodes: readonly string[];
  readonly keeper: StoreKeeper;
  readonly backups: Backups | undefined;
  readonly log: FastifyBaseLogger;
}

export class Role {
  readonly #parts: RoleParts;
  readonly #stopped = new AbortController();
  #file: RoleFile;
  /** Where requests go. Undefined until the nodes have answered, and while the role changes. */
  #target: 'here' | PeerLink | undefined;
  #isReached = false;
  #confirmedMs = 0;
  #others: readonly string[] = [];
  #copy: BackupCopy | undefined;
  #copiedMs: number;
  #cannotFollow = false;
  #workedMs = performance.now();
  #changing: Promise<void> | undefined;
  #beating: Promise<void> | undefined;
  #hasWarned = false;

  constructor(parts: RoleParts, file: RoleFile) {
    this.#parts = parts;
    this.#file = file;
    this.#copiedMs = file.copiedMs ?? 0;
  }

  get hasRole(): boolean {
    return this.#target !== undefined;
  }

  get target(): 'here' | PeerLink | undefined {
    if (this.#target !== 'here') return this.#isReached ? this.#target : undefined;
    const isSure = this.#others.length === 0 || performance.now() - this.#confirmedMs < LEASE_MS;
    return isSure ? 'here' : undefined;
  }

  /** Throws a Refusal if there is none in time. */
  async awaitTarget(): Promise<'here' | PeerLink> {
    const endMs = performance.now() + HOLD_MS;
    for (;;) {
      const { target } = this;
      if (target !== undefined) return target;
      if (performance.now() > endMs || this.#stopped.signal.aborted) throw new Refusal('noActive');
      await sleep(HURRY_MS / 2);
    }
  }

  /** Finds out whether the active mailbox answers. */
  async probe(): Promise<void> {
    const link = this.#target;
    if (!(link instanceof PeerLink)) return;
    const [{ status }] = await Promise.allSettled([link.ask('active', ASK_TIMEOUT_MS)]);
    if (link === this.#target) this.#isReached = status === 'fulfilled';
  }

  start(): void {
    this.#beating = this.#beatUntilStopped();
  }

  async stop(): Promise<void> {
    if (this.#beating === undefined || this.#stopped.signal.aborted) return;
    this.#stopped.abort();
    await this.#beating;
    await this.#send('stopping').catch(this.#warn);
    await this.#changing;
    await this.#leave();
  }

  /** Resolves to the first answer of a node. */
  askNodes(beat: Uint8Array): Promise<Uint8Array> {
    const { nodes, secret } = this.#parts;
    const authorization = `Bearer ${keyFor('heartbeat', secret).toString('hex')}`;
    const headers = { authorization, 'content-type': CBOR_TYPE };
    const post = {
      method: 'POST',
      headers,
      body: new Uint8Array(beat),
      redirect: 'manual',
    } as const;
    const ask = async (node: string) => {
      const signal = AbortSignal.timeout(ASK_TIMEOUT_MS);
      const answer = await fetch(node + HEARTBEAT_PATH, { ...post, signal });
      const body = await readShortBody(answer, HEARTBEAT_ANSWER_BYTES_MAX);
      if (NOT_CHOOSING.includes(answer.status) && this.#file.copiedMs === undefined)
        return encodeCbor({ others: [] });
      if (answer.ok && body) return body;
      throw new Error(
        `${node} ${answer.status === 403 ? 'has another cluster secret' : 'is not ready'}`,
      );
    };
    return Promise.any(nodes.map(ask));
  }

  async #beatUntilStopped(): Promise<void> {
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      const pause = sleep(this.target ? HEARTBEAT_EVERY_MS : HURRY_MS, undefined, { signal });
      void this.probe();
      await Promise.allSettled([pause, this.#beat().catch(this.#warn)]);
    }
  }

  async #beat(): Promise<void> {
    const sentMs = performance.now();
    const answer = await this.#send(this.#state());
    [this.#confirmedMs, this.#others] = [sentMs, answer.others];
    const choice = newerChoice(this.#file.choice, answer.choice);
    if (choice === undefined) return;
    if (choice === this.#file.choice && this.#target) {
      const { copiedMs = -Infinity } = this.#file;
      if (answer.choice && this.#copiedMs - copiedMs > SAVE_EVERY_MS) this.#save(choice);
      this.#hasWarned = false;
      return;
    }
    // Emptying a large store takes long, and the heartbeats must go on.
    this.#changing ??= this.#follow(choice)
      .catch(this.#warn)
      .finally(() => {
        [this.#changing, this.#cannotFollow] = [undefined, this.#target === undefined];
      });
  }

  #state(): Heartbeat['state'] {
    const { keeper } = this.#parts;
    if (!this.#cannotFollow && (this.#changing || !keeper.hasFailed))
      this.#workedMs = performance.now();
    if (performance.now() - this.#workedMs > BROKEN_AFTER_MS) return 'broken';
    if (this.#target instanceof PeerLink && !this.#isReached) return 'cutOff';
    return this.#copy?.isFailing ? 'behind' : 'well';
  }

  #save(choice: Choice): void {
    this.#file = writeRoleFile(this.#parts.dataDir, {
      ...this.#file,
      choice,
      copiedMs: this.#copiedMs,
    });
  }

  /** While its own nodes restart, the other mailboxes pass the heartbeat on, so that the waiting mail stays. */
  async #send(state: Heartbeat['state']): Promise<HeartbeatAnswer> {
    const { address, secret } = this.#parts;
    if (this.target && this.#copy?.isWhole !== false) this.#copiedMs = Date.now();
    const beat = encodeCbor({ ...this.#file, address, state, copiedMs: this.#copiedMs });
    const askPeer = (peer: string) => {
      const link = new PeerLink(secret, peer);
      return link.ask('heartbeat', ASK_TIMEOUT_MS, beat).finally(() => link.close());
    };
    const body = await this.askNodes(beat).catch((error) =>
      Promise.any(this.#others.map(askPeer)).catch(() => Promise.reject(error)),
    );
    const read = body && decodeKnownFields(body, heartbeatAnswerShape, HEARTBEAT_ANSWER_BYTES_MAX);
    if (!read?.ok) throw new Error('the answer to a heartbeat cannot be read');
    return read.value;
  }

  async #follow(choice: Choice): Promise<void> {
    const { secret, keeper, backups, log } = this.#parts;
    const { id, choice: former } = this.#file;
    await this.#leave();
    // Whoever has missed a term has missed deletions.
    const isUnbroken = choice.id === id && former?.id === id && choice.term <= termAfter(former);
    if (!isUnbroken && keeper.total.boxes > 0) await keeper.empty();
    if (choice !== former) this.#save(choice);
    if (choice.id === id) {
      await backups?.resume();
      this.#target = 'here';
      return log.info({ term: choice.term }, 'this mailbox is the active one');
    }
    this.#target = new PeerLink(secret, choice.address);
    this.#copy = backups?.journal && new BackupCopy(this.#target, backups.journal, log);
    log.info({ term: choice.term, active: choice.address }, 'this mailbox is a standby');
    await this.probe();
  }

  async #leave(): Promise<void> {
    if (this.#target instanceof PeerLink) this.#target.close();
    [this.#target, this.#isReached] = [undefined, false];
    await Promise.all([this.#copy?.ended, this.#parts.backups?.pause()]);
    this.#copy = undefined;
  }

  readonly #warn = (error: unknown): void => {
    const cause = String(error instanceof AggregateError ? error.errors : error);
    if (!this.#hasWarned) this.#parts.log.warn({ cause }, 'this mailbox waits for its role');
    this.#hasWarned = true;
  };
}
