// [WEL-1] Defines the stream names and the items of a welcome. Any member can store arbitrary bytes in a welcome.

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

/** Starts the name of each welcome stream. The names of other mailbox streams start with the id of their key. */
const PREFIX = utf8('rockpool/welcome');
/** Streams are split into pages, because a stream has at most 256 ranges and the records of a welcome are not consecutive. */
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

/** An item is the pair [encrypted secret, encrypted record]. */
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

/** Returns the listing of each welcome, keyed by the seq of its invite. */
export function welcomesIn(namespace: Namespace): ReadonlyMap<number, Listing> {
  const all = namespace.ofKind('records').flatMap((stream) => {
    const label = labelOf(stream.name);
    return label === undefined ? [] : [{ ...label, stream }];
  });
  const byInvite = Map.groupBy(all, ({ invite }) => invite);
  return new Map([...byInvite].map(([seq, streams]) => [seq, new Listing(streams)]));
}

/** Returns the numbers of a stream's items, ignoring items outside the stream's page. */
export function seqsIn({ stream, page }: WelcomeStream): readonly number[] {
  return stream.ranges.flatMap(([from, to]) => {
    const first = Math.max(from, page * PAGE_SEQS);
    const length = Math.min(to, (page + 1) * PAGE_SEQS) - first;
    return Array.from({ length }, (_, at) => first + at);
  });
}

/** Wraps what the mailbox namespace lists for one welcome. */
export class Listing {
  readonly streams: readonly WelcomeStream[];
  readonly #byLog: ReadonlyMap<string, readonly WelcomeStream[]>;
  /** The records whose deletion markers this device is about to upload, each as `<log tag in hex>/<seq>`. */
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

  /** Returns whether the record at `seq`, or the message that the record belongs to, has a deletion marker. */
  isDeleted({ layer, log, of }: Omit<Label, 'page'>, seq: number): boolean {
    if (layer !== 'messages') return false;
    return this.has('deleted', log, seq) || (of !== undefined && this.has('deleted', ...of));
  }
}

export const SECRET_BYTES = 32;
