// Tracks what this person has uploaded to the mailbox. The data is stored, so that the delivery status of messages is
// right before the mailbox is reached again.

import { array, encodeCbor, map, oneOf, text, toHex, tuple, uint } from '@rockpool/protocol';
import { MAILBOX_ITEM_LIFE_MAX_MS, MAILBOX_RANGES_MAX } from '@rockpool/protocol/limits';
import { mergeRanges } from '@rockpool/protocol/mailbox';
import { reuseIfEqual } from '../base/reuse-if-equal.ts';
import type { OpenPool } from '../pool/open-pool.ts';
import { deviceOf, type StoredRecord } from '../records/logs/device-log.ts';
import type { PoolMailbox } from '../view/mailbox.ts';
import { decoded } from './forms.ts';
import { ITEM_LIFE_SHARE_MIN } from './limits.ts';
import type { StreamIndex } from './stream-index.ts';
import { lifeOf } from './upload-records.ts';

const NAMES_STORED_MAX = 512;
const name = text(128);
const rowSchema = map({
  v: oneOf(1),
  ms: uint(),
  logs: array(tuple(name, array(tuple(uint(), uint()), MAILBOX_RANGES_MAX)), NAMES_STORED_MAX),
  files: array(name, NAMES_STORED_MAX),
  evicted: array(name, NAMES_STORED_MAX),
});

export class OwnItems {
  logs: PoolMailbox['uploaded'] = {};
  files: PoolMailbox['files'] = {};
  /** The set has the entries whose files were uploaded and then evicted to make space for other files. */
  readonly evicted = new Set<string>();
  readonly #openPool: OpenPool;
  readonly #rowKey: string;
  /** Keeps the ranges that were uploaded at any time, including ranges that the mailbox no longer lists. */
  #everUploaded: PoolMailbox['uploaded'] = {};
  #isCurrent = false;

  constructor(openPool: OpenPool) {
    this.#openPool = openPool;
    this.#rowKey = `mailboxLeft/${openPool.id}`;
  }

  async load(): Promise<void> {
    const { platform } = this.#openPool.deps;
    const row = decoded(await platform.store.get(this.#rowKey), rowSchema);
    if (
      row === undefined ||
      this.#isCurrent ||
      platform.clock.nowMs() > row.ms + MAILBOX_ITEM_LIFE_MAX_MS
    )
      return;
    this.logs = Object.fromEntries(row.logs);
    this.files = Object.fromEntries(row.files.map((id) => [id, { state: 'left' } as const]));
    for (const id of row.evicted) this.evicted.add(id);
    this.#everUploaded = this.logs;
    this.#openPool.changed();
  }

  /** Updates the uploaded ranges from the namespace's listing. */
  updateLogs(index: StreamIndex): void {
    const logs = ownRanges(this.#openPool, index);
    for (const [logKey, ranges] of logs) {
      this.#everUploaded = {
        ...this.#everUploaded,
        [logKey]: mergeRanges([...(this.#everUploaded[logKey] ?? []), ...ranges]),
      };
    }
    this.#updateAndStore(Object.fromEntries(logs), this.files);
  }

  updateFiles(files: PoolMailbox['files']): void {
    this.#updateAndStore(this.logs, files);
  }

  /** Returns whether the record was uploaded before, and is too young for its item to have expired. */
  shouldBeThere({ logKey, header: { seq, ms }, wire }: StoredRecord): boolean {
    const wasUploaded =
      this.#everUploaded[logKey]?.some(([from, to]) => from <= seq && seq < to) === true;
    const ageMs = this.#openPool.deps.session.nowMs() - ms;
    const lifeMs = lifeOf(this.#openPool, this.#openPool.deps.session.nowMs());
    return wasUploaded && wire.body !== undefined && ageMs < ITEM_LIFE_SHARE_MIN * lifeMs;
  }

  /** Call this when items are dropped on purpose or the mailbox is turned off, so that the items do not count as lost. */
  forgetEarlier(): void {
    this.#everUploaded = {};
  }

  #updateAndStore(logs: PoolMailbox['uploaded'], files: PoolMailbox['files']): void {
    const [logsBefore, filesBefore] = [this.logs, this.files];
    this.#isCurrent = true;
    this.logs = reuseIfEqual(logsBefore, logs);
    this.files = reuseIfEqual(filesBefore, files);
    if (this.logs === logsBefore && this.files === filesBefore) return;
    const { writer, platform } = this.#openPool.deps;
    const row = {
      v: 1,
      ms: Math.floor(platform.clock.nowMs()),
      logs: Object.entries(logs).slice(-NAMES_STORED_MAX),
      files: Object.keys(files)
        .filter((id) => files[id]?.state === 'left')
        .slice(-NAMES_STORED_MAX),
      evicted: [...this.evicted].slice(-NAMES_STORED_MAX),
    };
    writer.putUnawaited(
      this.#rowKey,
      row.logs.length + row.files.length > 0 ? encodeCbor(row) : undefined,
    );
    this.#openPool.changed();
  }
}

/** Returns, for each of this person's logs, the ranges that the person's account has uploaded with their bodies. */
export function ownRanges(
  { authors, userId }: Pick<OpenPool, 'authors' | 'userId'>,
  index: StreamIndex,
) {
  const own = index.logKeys().filter((logKey) => authors.userOf(deviceOf(logKey)) === userId);
  return own.sort().flatMap((logKey) => {
    const whole = index
      .ofLog(logKey)
      .filter((it) => it.layer === 'whole' && toHex(it.stream.account) === userId);
    const ranges = mergeRanges(whole.flatMap(({ stream }) => stream.ranges)).slice(
      -MAILBOX_RANGES_MAX,
    );
    return ranges.length === 0 ? [] : [[logKey, ranges] as const];
  });
}
