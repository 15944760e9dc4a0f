// Reads and verifies a log's tail: the records that a device or the mailbox (the witness) has beyond the end set by a
// removal. The records are not stored, because a thief may have written them, and a stored retraction would delete its
// message at once.

import {
  type Bytes,
  decodeAnyRecord,
  decodeRecordBody,
  equalBytes,
  recordHash,
  type WireRecord,
} from '@rockpool/protocol';
import { kindPropertiesOf } from '@rockpool/protocol/conversation';
import type { Platform } from '../../base/ports.ts';
import { logKeyOf, type StoredRecord } from '../../records/logs/device-log.ts';
import { isSigned } from '../../records/logs/is-signed.ts';
import type { End } from '../../records/logs/log-ends.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import { validateBody } from '../../records/logs/validate-record.ts';
import type { PoolRules, UnconfirmedMessage } from '../../view/pool.ts';
import { MAILBOX_SETTING, ruleIn, settingOf } from '../rules/rules.ts';
import {
  UNCONFIRMED_CHARACTERS_MAX,
  UNCONFIRMED_RECORDS_MAX,
  UNCONFIRMED_SHOWN_MAX,
} from './limits.ts';

/** A witness is a source of records beyond a log's end: a connected device, this device, or the mailbox. */
export interface Witness {
  /** The id (hex) of the witness's user, or undefined for the mailbox. */
  readonly user: string | undefined;
  /** Resolves with a page of a log, from this seq on. The page is empty if the witness sends no records. */
  read(logKey: string, from: number): Promise<readonly WireRecord[]>;
}

/** Verified records that continue a log from seq `from`. `count` and `id` are the end that a ruling would name. */
export interface Tail extends End {
  readonly from: number;
  readonly witness: string | undefined;
  /** False if all of the tail's records were written automatically, without any action by a person. */
  readonly hasContent: boolean;
  /** The tail's texts, files, edits and deletions that are shown to the user: the first UNCONFIRMED_SHOWN_MAX. */
  readonly messages: readonly (readonly [StoredRecord, UnconfirmedMessage])[];
  /** The number of the tail's messages, whispers, reactions and similar records that are not in `messages`. */
  readonly more: number;
  /** The number of the tail's votes and pins, and of its messages that came without their bodies. */
  readonly unlisted: number;
  /** The name that the tail gives the pool. */
  readonly poolName?: string;
  /** The pool rules that the tail would change, if its author was an owner. */
  readonly rules: Partial<PoolRules>;
  /** Set if the tail turns the mailbox on (true) or off (false). */
  readonly hasMailbox?: boolean;
}

export interface TailDeps {
  readonly platform: Platform;
  signingPoint(device: Bytes): Bytes | undefined;
  citesOwnership(record: StoredRecord): boolean;
  /** Returns true if the record is deleted for everybody, or has expired. */
  isGone(record: StoredRecord): boolean;
  /**
   * Resolves with the author and time of the message with this record id, or with undefined unless this device has the
   * message.
   */
  messageWithId(
    id: Bytes,
  ): Promise<{ readonly author: string; readonly timeMs: number } | undefined>;
}

/** Reads a log's tail, and stops before the first invalid record. `onRecord` is called for each valid record. */
export async function readTail(
  deps: TailDeps,
  witness: Witness,
  { logKey, end, length }: { logKey: string; end: End; length: number },
  onRecord?: (record: StoredRecord) => void,
): Promise<Tail> {
  const messages: [StoredRecord, UnconfirmedMessage][] = [];
  const tail = {
    ...end,
    from: end.count,
    witness: witness.user,
    messages,
    more: 0,
    unlisted: 0,
    hasContent: false,
    rules: {},
  };
  const upTo = Math.min(length, end.count + UNCONFIRMED_RECORDS_MAX);
  for (let before = -1; before < tail.count && tail.count < upTo; ) {
    before = tail.count;
    for (const wire of await witness.read(logKey, tail.count)) {
      const record = await nextRecord(deps, wire, logKey, tail);
      if (record === undefined) return tail;
      onRecord?.(record);
      const { afterRemoval, counted } = kindPropertiesOf(record.header);
      tail.hasContent ||= afterRemoval !== 'ignored';
      if (deps.citesOwnership(record)) {
        Object.assign(tail.rules, ruleIn(record));
        Object.assign(tail, mailboxSettingIn(record));
        const setting = settingOf(record);
        if (setting?.key === 'name') Object.assign(tail, { poolName: setting.value });
      }
      const hasSpace = messages.length < UNCONFIRMED_SHOWN_MAX;
      const message = hasSpace ? await messageOf(deps, record) : undefined;
      if (message !== undefined) messages.push([record, message]);
      else if (wire.body !== undefined && counted === 'always') tail.more++;
      else if (counted !== 'never' && !deps.isGone(record)) tail.unlisted++;
      Object.assign(tail, poolNameIn(record));
      tail.count++;
      tail.id = record.id;
    }
  }
  return tail;
}

function poolNameIn({ header, wire }: StoredRecord): Pick<Tail, 'poolName'> {
  const isName = header.kind === 'pool' && header.flags === undefined;
  const body = isName && wire.body ? decodeRecordBody('pool', wire.body) : undefined;
  return body?.ok ? { poolName: body.value.name } : {};
}

function mailboxSettingIn(record: StoredRecord): Pick<Tail, 'hasMailbox'> {
  const body = record.header.kind === 'setting' ? secondBodyOf(record) : undefined;
  const isSwitch = body?.kind === 'setting' && body.key === MAILBOX_SETTING;
  return isSwitch ? { hasMailbox: body.value === 'on' } : {};
}

async function nextRecord(
  deps: TailDeps,
  wire: WireRecord,
  logKey: string,
  end: End,
): Promise<StoredRecord | undefined> {
  const signed = decodeAnyRecord(wire.record);
  if (!signed.ok || !validateBody(signed.value, wire).ok) return undefined;
  const { header, headerBytes } = signed.value;
  const isNext = header.seq === end.count && equalBytes(header.previous, end.id);
  if (!isNext || logKeyOf(header.device, header.incarnation) !== logKey) return undefined;
  if (!(await isSigned(deps, signed.value))) return undefined;
  return { id: recordHash(headerBytes), header, wire, logKey };
}

async function messageOf(
  deps: TailDeps,
  record: StoredRecord,
): Promise<UnconfirmedMessage | undefined> {
  const { header, wire } = record;
  const nowMs = deps.platform.clock.nowMs();
  const shown = (kind: UnconfirmedMessage['kind'], whole: string) => {
    const start = whole.slice(0, UNCONFIRMED_CHARACTERS_MAX).replace(/\p{Surrogate}$/u, '');
    return {
      kind,
      timeMs: Math.min(header.ms, nowMs),
      text: start === whole ? whole : `${start}…`,
    };
  };
  if (header.flags !== undefined) {
    const body = secondBodyOf(record);
    if (body?.kind === 'edit') return shown('edit', body.text);
    // The deleted message's text is left out, because the text must not stay here if the message is deleted or expires
    // before the user answers.
    const deleted = body?.kind === 'retract' ? await deps.messageWithId(body.of) : undefined;
    return deleted && { ...shown('deletion', deleted.author), writtenMs: deleted.timeMs };
  }
  if (wire.body === undefined) return undefined;
  const text = header.kind === 'text' ? decodeRecordBody('text', wire.body) : undefined;
  if (text?.ok) return shown('text', text.value.text);
  const file = header.kind === 'file' ? decodeRecordBody('file', wire.body) : undefined;
  return file?.ok ? shown('file', file.value.name) : undefined;
}
