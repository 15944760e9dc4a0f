// [WEL-6] Removes deleted or hidden records from the welcomes, and drops the welcomes of ended invites. What to drop is
// worked out from the mailbox's listing each time, so this device stores no to-do list.

import { toHex } from '@rockpool/protocol';
import { MAILBOX_ITEMS_PER_PUT_MAX } from '@rockpool/protocol/limits';
import type { MailboxItem } from '@rockpool/protocol/mailbox';
import type { Components } from '../../mailbox/mail/components.ts';
import { allItemsOf, type Slice } from '../../mailbox/namespace.ts';
import type { Position, StoredRecord } from '../../records/logs/device-log.ts';
import { compareKeys, keyOf } from '../../records/timeline.ts';
import type { Contents } from './contents.ts';
import { type Listing, placeOf, seqsIn, welcomesIn } from './forms.ts';
import { givesHistory, type Invite, inviteAt, invitesToFill, isOver } from './invites.ts';
import { MESSAGE_ITEMS_MAX } from './limits.ts';

export class WelcomeDrops {
  readonly #components: Components;
  readonly #contents: Contents;
  /** Remembers the listed records that were found to need no deletion marker. The key is `invite/log/seq`. */
  #knownNotDeleted = new Set<string>();
  /** Identifies what the last `carryOut` asked the mailbox to drop, so that the same request is not repeated. */
  #lastDropKey = '';

  constructor(components: Components, contents: Contents) {
    this.#contents = contents;
    this.#components = components;
  }

  outdate(): void {
    this.#knownNotDeleted = new Set();
  }

  async carryOut(): Promise<void> {
    const { namespace, openPool } = this.#components;
    const welcomes = this.#welcomes();
    const open = welcomes.filter(([invite]) => !isOver(this.#components, invite));
    const marks = (await Promise.all(open.map((it) => this.#deletionMarkersFor(...it)))).flat();
    const old = await Promise.all(open.map((it) => this.#oldIfFull(...it)));
    try {
      for (let at = 0; at < marks.length; at += MAILBOX_ITEMS_PER_PUT_MAX)
        await namespace.put(marks.slice(at, at + MAILBOX_ITEMS_PER_PUT_MAX));
    } finally {
      // A record is dropped even if the mailbox is too full to store its deletion marker.
      const due = welcomes
        .flatMap(([invite, listing]) => this.#dueIn(invite, listing))
        .concat(...old)
        .filter(({ stream }) => openPool.isOwner || toHex(stream.account) === openPool.userId);
      // Each drop causes a new listing and so another run. Skipping an identical drop ends that loop even if the
      // mailbox keeps listing the same items.
      const named = due
        .map(({ stream, range }) => `${stream.id} ${stream.version} ${range}`)
        .join();
      if (due.length > 0 && named !== this.#lastDropKey) await namespace.drop(due);
      this.#lastDropKey = named;
    }
  }

  /** Omits welcomes whose invites are not in this device's copy of the chain, because that copy may be behind. */
  #welcomes(): readonly (readonly [Invite, Listing])[] {
    return [...welcomesIn(this.#components.namespace)].flatMap(([seq, listing]) => {
      const invite = inviteAt(this.#components.openPool, seq);
      return invite === undefined ? [] : [[invite, listing] as const];
    });
  }

  #dueIn(invite: Invite, listing: Listing): readonly Slice[] {
    if (isOver(this.#components, invite))
      return listing.streams.map(({ stream }) => allItemsOf(stream));
    const isHidden = !givesHistory(this.#components.openPool, invite);
    return listing.of('messages').flatMap((it): readonly Slice[] => {
      if (isHidden) return [allItemsOf(it.stream)];
      const seqs = seqsIn(it).filter((seq) => listing.isDeleted(it, seq));
      return seqs.map((seq) => ({ stream: it.stream, range: [seq, seq + 1] }));
    });
  }

  /** If the welcome is full, returns the old items that can be dropped to make space for new messages. */
  async #oldIfFull(invite: Invite, listing: Listing): Promise<readonly Slice[]> {
    if (listing.messageItems < MESSAGE_ITEMS_MAX || !this.#getsNewRecords(invite)) return [];
    const recent = await this.#contents.recent();
    const oldest = recent.findLast(({ record, message }) => record === message)?.message;
    const wanted = new Set(
      recent.flatMap(({ record, message }) => (message ? toHex(record.id) : [])),
    );
    const byTag = this.#logKeysByTag(invite);
    const old: Slice[] = [];
    for (const it of listing.of('messages')) {
      const logKey = byTag.get(toHex(it.log));
      // Edits stay while their message is listed. Another account may have uploaded the message, which must not be
      // shown without its edits.
      if (!oldest || logKey === undefined || (it.of && listing.has('messages', ...it.of))) continue;
      const stored = await this.#components.openPool.logs.reader.readAt(
        seqsIn(it).map((seq) => [logKey, seq]),
      );
      for (const { header } of stored.filter(
        (record) => compareKeys(keyOf(record), keyOf(oldest)) < 0 && !wanted.has(toHex(record.id)),
      ))
        old.push({ stream: it.stream, range: [header.seq, header.seq + 1] });
    }
    return old;
  }

  #getsNewRecords(invite: Invite): boolean {
    return invitesToFill(this.#components).some(({ seq }) => seq === invite.seq);
  }

  #logKeysByTag({ tagOf }: Invite): ReadonlyMap<string, string> {
    const { logs } = this.#components.openPool;
    const logKeys = [...[...logs.logs()].map(({ key }) => key), ...logs.logsWithLoose()];
    return new Map(logKeys.map((key) => [toHex(tagOf(key)), key]));
  }

  async #deletionMarkersFor(invite: Invite, listing: Listing): Promise<readonly MailboxItem[]> {
    const { logs, deps } = this.#components.openPool;
    const kept = this.#knownNotDeleted;
    const byTag = this.#logKeysByTag(invite);
    const unchecked = new Map<string, Position>();
    for (const it of listing.of('messages')) {
      const listed = seqsIn(it).map((seq) => [it.log, seq] as const);
      for (const [log, seq] of it.of ? [it.of, ...listed] : listed) {
        const logKey = byTag.get(toHex(log));
        if (
          logKey &&
          !kept.has(`${invite.seq}/${logKey}/${seq}`) &&
          !listing.has('deleted', log, seq)
        )
          unchecked.set(`${logKey}/${seq}`, [logKey, seq]);
      }
    }
    if (unchecked.size === 0) return [];
    const records = await logs.reader.readAt([...unchecked.values()]);
    const lifeMs = Math.max(1, Math.floor(invite.expiry - deps.session.nowMs()));
    const isFilled = this.#getsNewRecords(invite);
    const marks: MailboxItem[] = [];
    for (const record of records) {
      const { logKey, header } = record;
      if (
        logs.showsRetraction(record) ||
        (!isFilled && (await this.#lacksEdit(invite, listing, record)))
      ) {
        const log = invite.tagOf(logKey);
        const place = placeOf({ invite: invite.seq, layer: 'deleted', log }, header.seq);
        listing.markDeleted(log, header.seq);
        marks.push({ ...place, lifeMs, data: Uint8Array.of(0) });
      } else kept.add(`${invite.seq}/${logKey}/${header.seq}`);
    }
    return marks;
  }

  async #lacksEdit({ tagOf }: Invite, listing: Listing, message: StoredRecord): Promise<boolean> {
    const { logs, authors } = this.#components.openPool;
    const edits = message.header.kind === 'text' ? await logs.messages.partsOf(message.id) : [];
    return edits
      .filter((edit) => authors.authorOf(edit) === authors.authorOf(message))
      .some(({ logKey, header }) => !listing.has('messages', tagOf(logKey), header.seq));
  }
}
