// [PER-16] Reads a pool's newest message from its backup, for the list of pools on a new device, without opening the
// pool or storing anything.

import {
  type AnyHeader,
  decodeAnyRecord,
  decodeRecordBody,
  equalBytes,
  recordHash,
  toHex,
  type WireRecord,
} from '@rockpool/protocol';
import type { FeatureContext, SignIn } from '../../engine/context.ts';
import { newestState } from '../../identity/chains/stored-chain.ts';
import { recordsIn } from '../../mailbox/fetch-records.ts';
import { KeyReader, type PoolForKeys } from '../../mailbox/key-reader.ts';
import { endOf, Namespace, type Slice } from '../../mailbox/namespace.ts';
import { StreamIndex } from '../../mailbox/stream-index.ts';
import { Members } from '../../pool/members/members.ts';
import type { ListedPool } from '../../pool/open-pool.ts';
import { isSigned } from '../../records/logs/is-signed.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { validateBody } from '../../records/logs/validate-record.ts';
import type { NewestMessage } from './api.ts';
import { NEWEST_CHARACTERS_MAX, NEWEST_RECORDS_READ, NEWEST_STREAMS_READ } from './limits.ts';

const NOTHING_STORED = { has: () => true, itemsOf: () => undefined };
/** These relations change what a message shows, so a message that has one is not shown until its pool is open. */
const REVISIONS = ['retract', 'edit', 'clipboard'];

/** Resolves to undefined if the backup has no message, or if only the open pool can tell whether the message may be shown. */
export async function readNewestMessage(
  engine: FeatureContext,
  { mailbox, scope, account, personKeys }: SignIn,
  { id, ref, values }: ListedPool,
): Promise<NewestMessage | undefined> {
  const { chains, platform, session } = engine;
  const chain = chains.pool(ref);
  if (chain === undefined) return undefined;
  const members = new Members(chains, newestState(chain));
  const openPool = { id, ref, members, scope, personKeys, self: account, deps: engine };
  const namespace = new Namespace(mailbox, openPool, () => {}, ['key', 'records']);
  const records = (await readLastRecords(openPool, namespace)).flatMap((wire) => {
    const signed = decodeAnyRecord(wire.record);
    return signed.ok ? [{ ...signed.value, wire }] : [];
  });
  const ignored = values.ignored();
  const userOf = ({ device }: AnyHeader) => toHex(members.device(toHex(device))?.user[1] ?? device);
  const [newest] = records
    .filter(({ header }) => header.kind === 'text' || header.kind === 'file')
    .filter(({ header }) => ignored.get(userOf(header)) !== 'blocked')
    .sort((a, b) => b.header.ms - a.header.ms || b.header.counter - a.header.counter);
  if (newest === undefined) return undefined;
  const { header, wire } = newest;
  const chainEntry = recordHash(newest.headerBytes);
  const isRevised = records.some((it) => {
    const body = REVISIONS.includes(it.header.kind) && secondBodyOf(it);
    return body && 'of' in body && body.of instanceof Uint8Array && equalBytes(body.of, chainEntry);
  });
  const { keptMs = 0, beforeMs = 0 } = namespace.limit ?? {};
  const isExpired = header.ms < Math.max(beforeMs, keptMs && session.nowMs() - keptMs);
  const signingPoint = () => members.device(toHex(header.device))?.sign;
  const isValid =
    equalBytes(header.pool, ref[1]) &&
    members.mayWrite(toHex(header.device)) &&
    validateBody(newest, wire).ok &&
    (await isSigned({ platform, signingPoint }, newest));
  const text = isValid && !isRevised && !isExpired ? textOf(header, wire) : undefined;
  if (text === undefined) return undefined;
  return {
    text: [...text].slice(0, NEWEST_CHARACTERS_MAX).join(''),
    timeMs: Math.min(header.ms, session.nowMs()),
  };
}

/** Reads the last records of the most recently written logs. The same request also fetches the keys, which saves a round trip. */
async function readLastRecords(
  openPool: PoolForKeys,
  namespace: Namespace,
): Promise<readonly WireRecord[]> {
  await namespace.list();
  const ends = namespace
    .ofKind('records')
    .toSorted((a, b) => (b.writtenMs ?? 0) - (a.writtenMs ?? 0))
    .slice(0, NEWEST_STREAMS_READ)
    .map((stream): Slice => {
      const end = endOf(stream);
      return { stream, range: [Math.max(0, end - NEWEST_RECORDS_READ), end] };
    });
  if (ends.length === 0) return [];
  await namespace.readAhead(NOTHING_STORED, ends);
  const keys = new KeyReader({ openPool, namespace });
  const index = new StreamIndex(namespace, keys);
  await keys.read();
  await index.update();
  const sources = index.logKeys().flatMap((logKey) => {
    return index.ofLog(logKey).map((source) => ({ ...source, logKey }));
  });
  const components = ends.flatMap(({ stream, range }) =>
    sources.filter((it) => it.stream === stream).map((it) => ({ ...it, range })),
  );
  const records: WireRecord[] = [];
  for await (const { slice: part, items } of namespace.readSlices(components))
    for (const item of items)
      records.push(...((await recordsIn(item, part))?.slice(-NEWEST_RECORDS_READ) ?? []));
  return records;
}

function textOf({ kind, flags }: AnyHeader, { body }: WireRecord): string | undefined {
  if (body === undefined || flags !== undefined) return undefined;
  const decoded = decodeRecordBody(kind === 'file' ? 'file' : 'text', body);
  if (!decoded.ok) return undefined;
  return 'text' in decoded.value ? decoded.value.text : decoded.value.name;
}
