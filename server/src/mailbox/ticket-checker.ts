// [BOX-1] Checks devices' access tickets with the public key that the nodes give out. An invalid signature makes the
// mailbox ask the nodes again, because restoring the cluster or renewing its secret changes the key.

import { setTimeout as sleep } from 'node:timers/promises';
import { createSignatureVerifier } from '@rockpool/auth';
import { type Bytes, decodeKnownFields, equalBytes } from '@rockpool/protocol';
import {
  decodeMailboxTicket,
  MAILBOX_KEY_PATH,
  type MailboxTicket,
  mailboxKeySchema,
} from '@rockpool/protocol/mailbox';
import { readShortBody } from '../http/short-body.ts';
import { Refusal } from './refusal.ts';

/** A node is asked at most this often, however many tickets are invalid. */
const ASK_EVERY_MS = 1000;
/**
 * The key is also polled at this interval, so that a replaced key stops working even if no device presents a ticket
 * with the new one.
 */
const POLL_KEY_EVERY_MS = 10_000;
const ASK_TIMEOUT_MS = 3000;
const ANSWER_BYTES_MAX = 1024;
/** The cache is large enough that the tickets of a thousand devices with many pools each are verified only once. */
const VERIFIED_MAX = 65_536;
/** Nodes start together with the mailbox and may take longer, so a missing key causes a warning only after this time. */
const NODE_START_MS = 60_000;
const NO_KEY = 'a node gave no key: unless it is just starting, check that --nodes names it';

export interface CheckerOptions {
  /** Each node is given by its origin. */
  readonly nodes: readonly string[];
  readonly log: Record<'info' | 'warn', (details: object, message: string) => void>;
  nowMs(): number;
}

export class TicketChecker {
  readonly #options: CheckerOptions;
  readonly #verify = createSignatureVerifier({ cacheEntriesMax: VERIFIED_MAX });
  readonly #answers = new Map<string, Promise<Bytes>>();
  /** Maps each node whose last request failed to a promise that resolves when the node may be asked again. */
  readonly #pauses = new Map<string, Promise<void>>();
  readonly #warnedOf = new Set<string>();
  readonly #startedMs: number;
  #key: Bytes | undefined;

  constructor(options: CheckerOptions) {
    this.#options = options;
    this.#startedMs = options.nowMs();
  }

  /** Asks the nodes for the key unless it is known already. Without a key no device can be served. */
  async hasKey(): Promise<boolean> {
    if (this.#key !== undefined) return true;
    // The error can be dropped, because #keyOf logs the nodes that do not answer.
    const told = Promise.any(this.#options.nodes.map((node) => this.#keyOf(node)));
    const key = await told.catch(() => undefined);
    this.#key ??= key;
    return this.#key !== undefined;
  }

  /**
   * Asks the nodes at once, so that a wrong --nodes is logged early, and then regularly. Returns a function that stops
   * the polling.
   */
  follow(everyMs = POLL_KEY_EVERY_MS): () => void {
    void this.hasKey();
    const timer = setInterval(() => void this.#dropReplacedKey(), everyMs).unref();
    return () => clearInterval(timer);
  }

  async #dropReplacedKey(): Promise<void> {
    // Failures can be ignored, because #keyOf logs the nodes that do not answer.
    const answers = await Promise.allSettled(this.#options.nodes.map((node) => this.#keyOf(node)));
    const keys = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []));
    const known = this.#key;
    if (!keys.some((key) => known && equalBytes(key, known))) this.#key = keys[0] ?? known;
  }

  /** Resolves with undefined if the ticket is not valid. Rejects with a Refusal if no node has ever supplied its key. */
  async check(signed: Bytes): Promise<MailboxTicket | undefined> {
    const decoded = decodeMailboxTicket(signed);
    if (decoded === undefined || decoded.ticket.expiry <= this.#options.nowMs()) return undefined;
    const { ticket, message, signature } = decoded;
    const fits = (point: Bytes) => this.#verify([{ kind: 'p256', point, message, signature }]);
    const known = this.#key;
    if (known !== undefined && fits(known)) return ticket;
    const tries = this.#options.nodes.map(async (node) => {
      const key = await this.#keyOf(node);
      this.#key ??= key;
      if ((known !== undefined && equalBytes(key, known)) || !fits(key))
        throw new Refusal('ticket');
      this.#key = key;
      return ticket;
    });
    // The first node whose key verifies the ticket is enough. #keyOf logs the nodes that do not answer.
    const checked = await Promise.any(tries).catch(() => undefined);
    if (this.#key === undefined) throw new Refusal('noKey');
    return checked;
  }

  /**
   * A node's key is cached for ASK_EVERY_MS. After a failure, the next call waits out that interval and asks again,
   * because the node may have started since.
   */
  #keyOf(node: string): Promise<Bytes> {
    const known = this.#answers.get(node);
    if (known !== undefined) return known;
    const answer = Promise.resolve(this.#pauses.get(node)).then(() => askForKey(node));
    this.#answers.set(node, answer);
    const { log } = this.#options;
    const pause = () => sleep(ASK_EVERY_MS, undefined, { ref: false });
    const failed = ({ message, cause }: Error) => {
      const details = { node, reason: cause instanceof Error ? cause.message : message };
      const isOverdue = this.#options.nowMs() - this.#startedMs > NODE_START_MS;
      if (isOverdue && !this.#warnedOf.has(node)) {
        this.#warnedOf.add(node);
        log.warn(details, NO_KEY);
      } else if (!this.#pauses.has(node)) log.info(details, NO_KEY);
      this.#pauses.set(node, pause());
    };
    const answered = async () => {
      this.#warnedOf.delete(node);
      if (this.#pauses.delete(node)) log.info({ node }, 'the node has given its key');
      await pause();
    };
    void answer.then(answered, failed).then(() => this.#answers.delete(node));
    return answer;
  }
}

async function askForKey(node: string): Promise<Bytes> {
  const signal = AbortSignal.timeout(ASK_TIMEOUT_MS);
  const answer = await fetch(node + MAILBOX_KEY_PATH, { signal, redirect: 'manual' });
  const body = await readShortBody(answer, ANSWER_BYTES_MAX);
  const read = body && decodeKnownFields(body, mailboxKeySchema, ANSWER_BYTES_MAX);
  if (!read?.ok) throw new Error(`its answer to ${MAILBOX_KEY_PATH} has status ${answer.status}`);
  return read.value.key;
}
