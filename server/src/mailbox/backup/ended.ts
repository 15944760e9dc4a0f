// [BKP-18] Asks the nodes which pools and accounts have ended (are deserted or deleted), and switches their backups
// off. No device can do that: the last member needs the backup until leaving, and gets no access ticket afterwards.
// Ended ones are asked about again, because restoring the cluster can bring a pool or account back.

import { type Bytes, decodeKnownFields, encodeCbor } from '@rockpool/protocol';
import { readShortBody } from '../../http/short-body.ts';
import {
  ENDED_BYTES_MAX,
  ENDED_IDS_MAX,
  ENDED_PATH,
  endedSchema,
} from '../../node-messages/ended-backups.ts';
import { mailboxToken } from '../../node-messages/mailbox-heartbeat.ts';
import { CBOR_TYPE } from '../../push/signers.ts';
import { hex } from '../requests.ts';
import type { Backups } from './backups.ts';

const ROUND_EVERY_MS = 24 * 3_600_000;
/** At one request per interval, asking about all pools takes less than a day even with the maximum number of pools. */
const ASK_EVERY_MS = 60_000;
const ASK_TIMEOUT_MS = 10_000;
/** The retry is quick, because people are waiting for their backups after a restore. */
const RETRY_AFTER_MS = 5_000;

const WRONG_SECRET_WARNING =
  'the backups of deleted accounts and deserted pools are not erased: give the mailbox the secret of the nodes with --cluster-secret-file';

class SecretRefused extends Error {}

interface Options {
  readonly nodes: readonly string[];
  readonly secret: string | undefined;
  readonly log: Record<'info' | 'warn' | 'debug', (details: object, message: string) => void>;
  nowMs(): number;
}

/** Returns a function that stops the polling. */
export function watchEndedPools(backups: Backups, options: Options): () => void {
  const { log, nowMs } = options;
  let warnAtMs = 0;
  const stopped = new AbortController();
  let unasked: readonly string[] = [];
  let nextRoundMs = 0;
  let timer: NodeJS.Timeout | undefined;
  const askSome = async () => {
    if (backups.poolCount === 0) [unasked, nextRoundMs] = [[], 0];
    if (unasked.length === 0 && nowMs() >= nextRoundMs)
      unasked = [...backups.pools('ended'), ...backups.pools('open')];
    const due = backups.pools('due');
    const asked = new Set([...due, ...unasked].slice(0, ENDED_IDS_MAX));
    if (asked.size === 0) return backups.poolCount === 0 ? RETRY_AFTER_MS : ASK_EVERY_MS;
    const ids = [...asked].map((id) => Buffer.from(id, 'hex'));
    const ended = await askNodes(options, ids, stopped.signal);
    const update = { ended: 0, back: 0 };
    const open = new Set(backups.pools('open'));
    for (const pool of ids) {
      stopped.signal.throwIfAborted();
      const hasEnded = ended.has(hex(pool));
      if (!hasEnded && open.has(hex(pool))) continue;
      await backups.change({ pool }, async (it) => {
        if (await it.setEnded(hasEnded)) update[hasEnded ? 'ended' : 'back'] += 1;
      });
    }
    if (update.ended > 0) log.info({ pools: update.ended }, 'ended backups are erased in 7 days');
    if (update.back > 0)
      log.info({ pools: update.back }, 'backups that had ended are in use again');
    if (unasked.length > 0) nextRoundMs = nowMs() + ROUND_EVERY_MS;
    unasked = unasked.filter((pool) => !asked.has(pool));
    if (due.some((pool) => ended.has(pool))) {
      await backups.sweep();
      log.info({}, 'ended backups are erased');
    }
    return ASK_EVERY_MS;
  };
  const repeat = async () => {
    // A failure needs only a debug line: a node that does not answer is asked again later, and a failure of the store
    // is logged where it happens.
    const pauseMs = await askSome().catch((err) => {
      log.debug({ err }, 'ended backups are looked for later');
      if (!(err instanceof AggregateError && err.errors.some((it) => it instanceof SecretRefused)))
        return RETRY_AFTER_MS;
      if (nowMs() >= warnAtMs) {
        log.warn({}, WRONG_SECRET_WARNING);
        warnAtMs = nowMs() + ROUND_EVERY_MS;
      }
      return ASK_EVERY_MS;
    });
    if (!stopped.signal.aborted) timer = setTimeout(repeat, pauseMs);
  };
  void repeat();
  return () => {
    stopped.abort();
    clearTimeout(timer);
  };
}

/** Resolves with the ids, in hex, that have ended according to the first node that answers. */
function askNodes({ nodes, secret }: Options, ids: readonly Bytes[], stopped: AbortSignal) {
  const ask = async (node: string) => {
    const answer = await fetch(node + ENDED_PATH, {
      method: 'POST',
      headers: {
        'content-type': CBOR_TYPE,
        ...(secret && { authorization: mailboxToken(secret) }),
      },
      body: new Uint8Array(encodeCbor({ v: 1, ids })),
      redirect: 'manual',
      signal: AbortSignal.any([stopped, AbortSignal.timeout(ASK_TIMEOUT_MS)]),
    });
    const body = await readShortBody(answer, ENDED_BYTES_MAX);
    if (answer.status === 403) throw new SecretRefused(node);
    const read = body && decodeKnownFields(body, endedSchema, ENDED_BYTES_MAX);
    if (!answer.ok || !read?.ok) throw new Error(`${node} has answered with ${answer.status}`);
    return new Set(read.value.ids.map(hex));
  };
  return Promise.any(nodes.map(ask));
}
