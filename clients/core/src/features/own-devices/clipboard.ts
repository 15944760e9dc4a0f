// [OWN-14] Implements the clipboard that a person's devices share, which is the newest text in "My devices" with the
// relation `clipboard`.

import type { SerialQueue } from '@rockpool/async/serial-queue';
import { MESSAGE_TEXT_BYTES_MAX, toCleanLines, toHex, utf8 } from '@rockpool/protocol';
import { logOf } from '../../base/log.ts';
import { succeeded } from '../../base/result.ts';
import { isBlank } from '../../base/text/clean-text.ts';
import type { FeatureContext } from '../../engine/context.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import { catchUp, hasUnreadNamespace } from '../../mailbox/pool-namespaces.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Aggregator } from '../../pool/relations/aggregate-entry.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import { prepareMessage } from '../../pool/write-message.ts';
import type { StoredRecord } from '../../records/logs/device-log.ts';
import { entryId } from '../../records/logs/entry-id.ts';
import { relation } from '../../records/logs/record-batch.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords } from '../../records/readers.ts';
import { compareKeys, keyOf } from '../../records/timeline.ts';
import type { Id } from '../../view/entries.ts';
import { type Clipboard, failed } from './api.ts';

const CLIPBOARD = relationKind('clipboard', {
  read: ({ crlf }) => (crlf ? 'crlf' : 'lf'),
  countsUnconfirmed: true,
});

/**
 * A copied text cannot be edited, because an edit would lose the white space around the text, and the old text would
 * remain as an earlier version.
 */
export const CLIPBOARD_AGGREGATOR: Aggregator = {
  relations: [CLIPBOARD],
  fields: ['clipboard', 'isFixed'],
  aggregate({ entry, relations: notes }) {
    const clipboard = notes.findLast(CLIPBOARD.has)?.value;
    return clipboard && entry.kind === 'text' ? { clipboard, isFixed: true } : {};
  },
};

function copyIn(record: StoredRecord) {
  const body = record.header.kind === 'clipboard' ? secondBodyOf(record) : undefined;
  if (body?.kind !== 'clipboard') return undefined;
  const device = toHex(record.header.device);
  return [device, { ...body, of: body.of.slice(), device, key: keyOf(record) }] as const;
}

type Copy = NonNullable<ReturnType<typeof copyIn>>[1];

const BOM = '\ufeff';

function exactly(text: string, { crlf, bom }: Pick<Copy, 'crlf' | 'bom'>): string {
  return (bom ? BOM : '') + (crlf ? text.replaceAll('\n', '\r\n') : text);
}

export class SharedClipboard {
  readonly #engine: FeatureContext;
  readonly #openPool: OpenPool;
  /** The keys are device ids in hex. */
  readonly #copies: NewestRecords<Copy>;
  readonly #queue: SerialQueue;
  readonly #outdated = new WeakSet<Copy>();

  constructor(engine: FeatureContext, openPool: OpenPool) {
    this.#engine = engine;
    this.#openPool = openPool;
    this.#copies = openPool.newestRecords({ read: copyIn });
    this.#queue = openPool.scope.queue();
  }

  async copy(exact: string): AsyncActionResult<{ readonly entryId: Id }> {
    if (utf8(exact).length > MESSAGE_TEXT_BYTES_MAX) return failed('PROTOCOL_TOO_LARGE');
    const text = toCleanLines(exact);
    const form = {
      crlf: exact.includes('\r') ? 1 : 0,
      bom: exact.startsWith(BOM) ? 1 : 0,
    } as const;
    if (isBlank(text) || exactly(text, form) !== exact) return failed('COPY_NOT_EXACT');
    const write = await prepareMessage(this.#openPool, { whisperTo: undefined });
    if (!write.ok) return write;
    return this.#queue.run(async () => {
      await this.#openPool.history.read;
      // Earlier copies are deleted before the new one is written, because only a device's newest copy is found again
      // after a crash.
      for (const copy of this.#newestFirst()) await this.#delete(copy);
      return write.value({ text }, (of) => [relation('clipboard', { v: 1, of, ...form })]);
    });
  }

  async read(): AsyncActionResult<Clipboard> {
    const openPool = this.#openPool;
    await openPool.history.read;
    if (this.#engine.session.online) await catchUp(openPool);
    const [copy] = this.#newestFirst();
    const entry = copy && (await this.#entryOf(copy));
    const doubt = copy && entry === undefined ? 'behind' : this.#doubt();
    const text = copy && entry?.kind === 'text' && exactly(entry.text, copy);
    return succeeded({ ...(text && { text }), ...(doubt && { doubt }) });
  }

  /**
   * Deletes this device's clipboard text if there is a newer one. The device that copied the newer text normally
   * deletes it, but may not have received it by then.
   */
  deleteOutdated(): void {
    const { members, deviceId } = this.#openPool;
    for (const copy of this.#newestFirst().slice(1)) {
      if (members.newestId(copy.device) !== deviceId || this.#outdated.has(copy)) continue;
      this.#outdated.add(copy);
      logOf(this.#engine.platform, 'own-devices').spawn(
        this.#queue.run(() => this.#delete(copy)),
        'An earlier copy was not deleted.',
      );
    }
  }

  #newestFirst(): readonly Copy[] {
    const { members, userId } = this.#openPool;
    const devices = this.#copies.size > 0 ? members.all().get(userId)?.devices.keys() : undefined;
    return [...(devices ?? [])]
      .flatMap((device) => this.#copies.of(device) ?? [])
      .sort((a, b) => compareKeys(b.key, a.key));
  }

  /** Resolves to undefined if only the copy's relation has arrived, and not its text. */
  async #entryOf({ of }: Copy) {
    const records = await this.#openPool.logs.messages.withEdits(of);
    const text = records.find(({ header }) => header.kind === 'text');
    return text && (await this.#openPool.message(entryId(text.logKey, text.header.seq))).entry;
  }

  async #delete(copy: Copy): Promise<void> {
    const entry = await this.#entryOf(copy);
    if (entry?.kind === 'text') await this.#openPool.retract(entry.id);
  }

  #doubt(): Clipboard['doubt'] {
    const openPool = this.#openPool;
    const { members, mailbox, unheard } = openPool.view();
    const others = members.flatMap(({ devices }) => devices).filter(({ isThis }) => !isThis);
    if (!this.#engine.hasCaughtUp || hasUnreadNamespace(openPool)) return 'behind';
    if (mailbox?.isOn && !mailbox.error && !mailbox.waitsForKey) return undefined;
    const paths = others.map(({ path }) => path).filter((path) => path !== 'offline');
    const isConnected = paths.every((path) => path !== 'connecting' && path !== 'unreachable');
    if (paths.length > 0 && !(isConnected && openPool.peers.hasCaughtUp)) return 'behind';
    return unheard && 'unheard';
  }
}
