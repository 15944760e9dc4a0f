// [WEL-1] The names and items of a welcome. Any member can put any bytes there.

import {
  type Bytes,
  bytes,
  bytesUpTo,
  concatBytes,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  type SchemaType,
  toHex,
  tuple,
  uint,
  utf8,
} from '@rockpool/protocol';
import { MAILBOX_ITEM_BYTES_MAX } from '@rockpool/protocol/limits';
import { decoded, TAG_BYTES } from '../../mailbox/forms.ts';
import type { Namespace, Stream } from '../../mailbox/namespace.ts';
import type { Invite } from './invites.ts';

/** It stands where other streams have the id of their key. */
const PREFIX = utf8('rockpool/welcome');
/** A stream has at most 256 ranges, and the records of a welcome are not consecutive. */
const PAGE_SEQS = 256;

const labelSchema = map(
  {
    invite: uint(),
    layer: oneOf('standing', 'headers', 'messages', 'deleted'),
    log: bytes(TAG_BYTES),
    page: uint(),
  },
  { of: tuple(bytes(TAG_BYTES), uint()) },
);
export type Label = SchemaType<typeof labelSchema>;
export type Layer = Label['layer'];

/** [the sealed secret, the sealed record] */
export const itemSchema = tuple(bytesUpTo(256), bytesUpTo(MAILBOX_ITEM_BYTES_MAX));

export interface WelcomeStream extends Label {
  readonly stream: Stream;
}

export function secretInfo({ hash }: Pick<Invite, 'hash'>): Bytes {
  return concatBytes(utf8('rockpool/welcome/v1\0'), hash);
}

export function placeOf(label: Omit<Label, 'page'>, seq: number) {
  const name = concatBytes(PREFIX, encodeCbor({ ...label, page: Math.floor(seq / PAGE_SEQS) }));
  return { kind: 'records', name, from: seq, to: seq + 1 } as const;
}

export function labelOf(name: Bytes): Label | undefined {
  const isWelcome = equalBytes(name.subarray(0, PREFIX.length), PREFIX);
  return isWelcome ? decoded(name.subarray(PREFIX.length), labelSchema) : undefined;
}

/** By the seq of their invite. */
export function welcomesIn(namespace: Namespace): ReadonlyMap<number, Listing> {
  const all = namespace.ofKind('records').flatMap((stream) => {
    const label = labelOf(stream.name);
    return label === undefined ? [] : [{ ...label, stream }];
  });
  const byInvite = Map.groupBy(all, ({ invite }) => invite);
  return new Map([...byInvite].map(([seq, streams]) => [seq, new Listing(streams)]));
}

/** The numbers of a stream's items, as far as they are on its page. */
export function seqsIn({ stream, page }: WelcomeStream): readonly number[] {
  return stream.ranges.flatMap(([from, to]) => {
    const first = Math.max(from, page * PAGE_SEQS);
    const length = Math.min(to, (page + 1) * PAGE_SEQS) - first;
    return Array.from({ length }, (_, at) => first + at);
  });
}

/** What the box lists of one welcome. */
export class Listing {
  readonly streams: readonly WelcomeStream[];
  readonly #byLog: ReadonlyMap<string, readonly WelcomeStream[]>;
  /** The records (tag in hex, and seq) whose marks this device is about to put. */
  readonly #marked = new Set<string>();

  constructor(streams: readonly WelcomeStream[] = []) {
    this.streams = streams;
    this.#byLog = Map.groupBy(streams, ({ layer, log }) => layer + toHex(log));
  }

  of(...layers: readonly Layer[]): readonly WelcomeStream[] {
    return layers.flatMap((layer) => this.streams.filter((it) => it.layer === layer));
  }

  get messageItems(): number {
    return this.of('messages').reduce((sum, it) => sum + seqsIn(it).length, 0);
  }

  markDeleted(log: Bytes, seq: number): void {
    this.#marked.add(`${toHex(log)}/${seq}`);
  }

  has(layer: Layer, log: Bytes, seq: number): boolean {
    if (layer === 'deleted' && this.#marked.has(`${toHex(log)}/${seq}`)) return true;
    return (this.#byLog.get(layer + toHex(log)) ?? []).some(({ stream }) =>
      stream.ranges.some(([from, to]) => from <= seq && seq < to),
    );
  }

  /** Whether the record at this seq, or the message of which it is a part, is marked as deleted. */
  isDeleted({ layer, log, of }: Omit<Label, 'page'>, seq: number): boolean {
    if (layer !== 'messages') return false;
    return this.has('deleted', log, seq) || (of !== undefined && this.has('deleted', ...of));
  }
}

export const SECRET_BYTES = 32;
