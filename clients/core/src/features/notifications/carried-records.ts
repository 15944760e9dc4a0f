// [PUSH-10] Chooses the records that a push carries, so that its message can be read after the sender has gone offline.

import type { Bytes } from '@rockpool/protocol';
import {
  encodePushWithRecords,
  type PushedCall,
  type PushPayload,
  type PushSubject,
} from '@rockpool/protocol/push';
import type { OpenPool } from '../../pool/open-pool.ts';
import { isTextOrFile } from '../../pool/relations/aggregate-entry.ts';
import { deviceOf, positionOf, type StoredRecord } from '../../records/logs/device-log.ts';
import type { FileEntry, TextEntry } from '../../view/entries.ts';
import {
  PUSH_EARLIER_MESSAGES_MAX,
  PUSH_RETRACTIONS_LOOKBACK_RECORDS,
  PUSH_RETRACTIONS_MAX,
} from './limits.ts';

type PushWithRecords = Parameters<typeof encodePushWithRecords>[0];
type Message = TextEntry | FileEntry;

type Group = readonly StoredRecord[];
type PushContent = {
  message: PushPayload;
  call: PushedCall | undefined;
  subject: PushSubject | undefined;
};

/** Reads each record and encodes each payload only once for all pushes of one round. */
export class CarriedRecords {
  readonly #openPool: OpenPool;
  /** This cache and the next are keyed by entry id. */
  readonly #recordsByEntry = new Map<string, Promise<readonly StoredRecord[]>>();
  readonly #groups = new Map<string, Promise<readonly Group[]>>();
  /** Each payload is keyed by all the inputs from which it was made. */
  readonly #payloads = new Map<string, Bytes | undefined>();
  #retractions: Promise<readonly StoredRecord[]> | undefined;

  constructor(openPool: OpenPool) {
    this.#openPool = openPool;
  }

  /**
   * Builds the push for `device` (an id in hex). After the message, the remaining space is filled with retractions and
   * earlier messages that the device has not confirmed. Their own pushes may never arrive, because a push service keeps
   * only a pool's newest push.
   */
  async payloadFor(device: string, entry: Message, about: PushContent): Promise<Bytes | undefined> {
    const { entries, keeping } = this.#openPool;
    const isLacking = (it: StoredRecord) => !entries.holders.has(device, ...positionOf(it));
    const groups: Group[] = [];
    for (const all of await memoized(this.#groups, entry.id, () => this.#groupsOf(entry))) {
      const sent = await keeping.sentTo(device, groups.length === 0 ? all : all.filter(isLacking));
      // A message is sent with all its relations or not at all, because it could mislead without its latest edit.
      groups.push(sent.some(({ wire }) => wire.body === undefined) ? [] : sent);
    }
    const content = JSON.stringify([entry.id, about, groups.map((it) => it.map(positionOf))]);
    return memoized(this.#payloads, content, () => encodeWithFittingGroups(entry, about, groups));
  }

  /** Lists the records that the push could carry, grouped by message or retraction. `entry` itself comes first. */
  async #groupsOf(entry: Message): Promise<readonly Group[]> {
    const earlier = this.#ownMessages()
      .filter((it) => it.id !== entry.id && it.whisperTo === undefined)
      // [OWN-14] In the person's own pool, only messages that notify are included, because a push service may keep a
      // push for a day and nothing can delete that copy.
      .filter((it) => !this.#openPool.isOwn || it.notifiesMe)
      .slice(-PUSH_EARLIER_MESSAGES_MAX)
      .reverse();
    // A whisper is never carried, because its padding makes it larger than a push.
    const isCarried = entry.whisperTo === undefined && isTextOrFile(this.#openPool.entry(entry.id));
    const own = isCarried ? await this.#withRelations(entry) : [];
    return [
      own,
      ...(await this.#recentRetractions()).map((record) => [record]),
      ...(await Promise.all(earlier.map((it) => this.#withRelations(it)))),
    ];
  }

  #ownMessages(): readonly Message[] {
    const { entries, deviceId } = this.#openPool;
    return entries
      .newest()
      .filter(isTextOrFile)
      .filter((entry) => entry.deviceId === deviceId);
  }

  /** Resolves to a message's record and this device's relations to it. The record with the current text comes first. */
  #withRelations({ id }: Message): Promise<readonly StoredRecord[]> {
    const { logs, deviceId } = this.#openPool;
    const isOwn = ({ logKey, wire }: StoredRecord) => wire.body && deviceOf(logKey) === deviceId;
    const read = async () => {
      const record = await this.#openPool.record(id);
      if (record === undefined) return [];
      const relations = (await logs.messages.relationsTo(record.id)).filter(isOwn);
      const edits = relations.filter(({ header }) => header.kind === 'edit');
      const edit = edits.sort((a, b) => a.header.seq - b.header.seq).slice(-1);
      return [...edit, record, ...relations.filter((relation) => !edits.includes(relation))];
    };
    return memoized(this.#recordsByEntry, id, read);
  }

  /** Recent retractions are included, because an earlier push may have carried a message that has since been retracted. */
  #recentRetractions(): Promise<readonly StoredRecord[]> {
    const { logs } = this.#openPool;
    const [, key = ''] = logs.ownKeys;
    const length = logs.log(key)?.length ?? 0;
    this.#retractions ??= logs.reader
      .read(key, Math.max(0, length - PUSH_RETRACTIONS_LOOKBACK_RECORDS), length)
      .then((records) =>
        records.filter(({ header }) => header.kind === 'retract').slice(-PUSH_RETRACTIONS_MAX),
      );
    return this.#retractions;
  }
}

function encodeWithFittingGroups(
  entry: Message,
  about: PushContent,
  groups: readonly Group[],
): Bytes | undefined {
  const { text, ...withoutText } = about.message;
  // To save space, the notification's text is left out if the carried record has the same text. That is not so for a
  // folder, whose record has the archive's name, or for a photo, whose record lacks the caption.
  const hasText = entry.kind === 'text' || (entry.name === text && withoutText.kind === 'file');
  let push: PushWithRecords = { ...about, records: [] };
  for (const [at, group] of groups.entries()) {
    if (group.length === 0) continue;
    const message = at === 0 && hasText ? withoutText : push.message;
    const more = {
      ...about,
      message,
      records: [...push.records, ...group.map(({ wire }) => wire)],
    };
    if (encodePushWithRecords(more) !== undefined) push = more;
  }
  return encodePushWithRecords(push);
}

function memoized<T>(values: Map<string, T>, key: string, make: () => T): T {
  const value = values.get(key) ?? make();
  values.set(key, value);
  return value;
}
