// Shares the unsent text of one pool among the person's devices. A draft travels only between those devices, whereas
// the sent message travels through any member. So a device may receive the message while it still has the draft.

import type { SchemaType } from '@rockpool/protocol';
import { lines, MESSAGE_TEXT_BYTES_MAX, map, text, uint, utf8 } from '@rockpool/protocol';
import { failed, succeeded } from '../../base/result.ts';
import { cleanLines } from '../../base/text/clean-text.ts';
import type { AsyncActionResult } from '../../engine/feature.ts';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { OpenPool } from '../../pool/open-pool.ts';
import type { Entry, Id } from '../../view/entries.ts';
import type { PoolView } from '../../view/pool.ts';

type PoolForDrafts = Pick<OpenPool, 'values' | 'id' | 'deviceId'>;

const ENTRY_ID_BYTES_MAX = 200;
/** `device` wrote the draft. `after` is the version of the last draft that it had received from another device. */
const draftSchema = map({ text: lines(MESSAGE_TEXT_BYTES_MAX), device: text(64), after: uint() });
/** `draft` is the version of the draft that replies to the entry `to`. */
const replySchema = map({ to: text(ENTRY_ID_BYTES_MAX), draft: uint() });

type Draft = SchemaType<typeof draftSchema> & { readonly version: number };

export class Drafts {
  readonly #values: SharedValues;
  readonly #pool: string;
  readonly #device: string;
  #lastDraft: Draft | undefined;

  constructor({ values, id, deviceId }: PoolForDrafts) {
    this.#values = values.shared;
    this.#pool = id;
    this.#device = deviceId;
    this.#lastDraft = this.#read();
  }

  /** `shown` is the pool's current view. */
  async share(shown: PoolView, typed: string, replyTo?: Id): AsyncActionResult {
    const text = cleanLines(typed);
    const isTooLong = utf8(replyTo ?? '').length > ENTRY_ID_BYTES_MAX;
    if (isTooLong || utf8(text).length > MESSAGE_TEXT_BYTES_MAX)
      return failed('PROTOCOL_TOO_LARGE');
    const isChanged =
      text !== (shown.draft ?? '') || (text !== '' && replyTo !== shown.draftReplyTo);
    if (isChanged) await this.#set(text, replyTo);
    return succeeded();
  }

  /** Returns the draft, unless one of these entries shows that it has already been sent. */
  view(entries: readonly Entry[]): Pick<PoolView, 'draft' | 'draftReplyTo'> {
    const draft = this.#read();
    if (!draft?.text || wasSent(draft.text, draft.version, entries)) return {};
    const reply = this.#values.get('draft', `${this.#pool}.reply`, replySchema);
    // The stored reply target may belong to an older draft, because early releases replace a draft without updating it.
    const isOfDraft = reply !== undefined && reply.draft === draft.version;
    return { draft: draft.text, ...(isOfDraft && { draftReplyTo: reply.to }) };
  }

  /**
   * Empties the draft if one of these entries is the message that was sent from it, or else the draft would come back
   * when that message is edited or deleted. The version grows by only one, so that any newer draft wins.
   */
  async endSentDraft(entries: readonly Entry[]): Promise<void> {
    const draft = this.#read();
    if (!draft?.text || !wasSent(draft.text, draft.version, entries)) return;
    const { version, ...value } = draft;
    await this.#values.raise('draft', this.#pool, version + 1, { ...value, text: '' });
  }

  /** Removes the draft on all devices. The version grows by only one, so that any newer draft wins. */
  erase(): Promise<unknown> {
    const values = this.#values;
    const keys = this.#read()?.text ? [this.#pool, `${this.#pool}.reply`] : [];
    return Promise.all(
      keys.map((it) => values.raise('draft', it, values.version('draft', it) + 1)),
    );
  }

  async #set(text: string, replyTo?: Id): Promise<void> {
    const before = this.#read();
    const after = (before?.device === this.#device ? before.after : before?.version) ?? 0;
    const writes = [this.#values.set('draft', this.#pool, { text, device: this.#device, after })];
    if (text !== '' && replyTo !== undefined) {
      const reply = { to: replyTo, draft: this.#values.version('draft', this.#pool) };
      writes.push(this.#values.set('draft', `${this.#pool}.reply`, reply));
    }
    await Promise.all(writes);
  }

  /**
   * Returns this device's draft if another device has just replaced it without having seen it. Call this method after
   * each change.
   */
  takeOverwrittenDraft(): string | undefined {
    const [before, now] = [this.#lastDraft, this.#read()];
    this.#lastDraft = now;
    if (before?.device !== this.#device || now === undefined || now.device === this.#device)
      return undefined;
    return now.after < before.version && !now.text.includes(before.text) ? before.text : undefined;
  }

  #read(): Draft | undefined {
    const draft = this.#values.get('draft', this.#pool, draftSchema);
    return draft && { ...draft, version: this.#values.version('draft', this.#pool) };
  }
}

/** This many words are enough to tell one text from another. */
const COMPARED_WORDS_MAX = 50;

/**
 * Returns whether a later message of the person contains over half of the draft's words. An exact match is not
 * required, because the text may have been edited before it was sent. `entries` must be sorted, newest last.
 */
function wasSent(draft: string, sharedMs: number, entries: readonly Entry[]): boolean {
  const words = draft.toLowerCase().split(/\s+/, COMPARED_WORDS_MAX).filter(Boolean);
  const since = entries.slice(entries.findLastIndex(({ timeMs }) => timeMs < sharedMs) + 1);
  return since.some((entry) => {
    if (!entry.mine || entry.kind !== 'text') return false;
    const text = (entry.versions?.[0] ?? entry).text.toLowerCase();
    return 2 * words.filter((word) => text.includes(word)).length > words.length;
  });
}
