// The newest picture of a pool, and of each of its people.

import { type Bytes, toBase64url, toHex } from '@rockpool/protocol';
import {
  type HeldRecord,
  type Position,
  positionOf,
  shownTime,
} from '../../records/logs/device-log.ts';
import type { HybridTime } from '../../records/logs/hybrid-clock.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';

interface Picture extends HybridTime {
  /** The id of its record (hex). */
  readonly record: string;
  readonly position: Position;
  readonly user: string;
  readonly image: Bytes;
}

export interface PicturesHost {
  /** The member (hex) who wrote the record. */
  authorOf(record: HeldRecord): string | undefined;
  isByOwner(record: HeldRecord): boolean;
  /** A picture that this user (hex) wrote has come or gone. */
  changed(user: string): void;
}

const POOL = 'pool';
const aliasKey = (user: string) => `alias/${user}`;

export class Pictures {
  readonly #host: PicturesHost;
  /** By user (hex), `aliasKey` or POOL. */
  readonly #pictures = new Map<string, Picture>();
  readonly #urls = new WeakMap<Picture, string>();

  constructor(host: PicturesHost) {
    this.#host = host;
  }

  /** Empty if the user (hex) has removed the picture; undefined if there never was one. */
  image(user: string): Uint8Array | undefined {
    return this.#pictures.get(user)?.image;
  }

  /** A `data:` URL of the user's (hex) picture for this pool only. */
  aliasUrl(user: string): string | undefined {
    return this.url(aliasKey(user));
  }

  get poolUrl(): string | undefined {
    return this.url(POOL);
  }

  /** A `data:` URL of the user's (hex) usual picture. */
  url(user: string): string | undefined {
    const picture = this.#pictures.get(user);
    if (picture === undefined || picture.image.length === 0) return undefined;
    const url = this.#urls.get(picture) ?? dataUrl(picture.image);
    this.#urls.set(picture, url);
    return url;
  }

  /** Reads a record of any kind. */
  add(record: HeldRecord): void {
    const { id, header } = record;
    const body = header.kind === 'picture' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'picture') return;
    const user = this.#host.authorOf(record);
    if (user === undefined || (body.of === 'pool' && !this.#host.isByOwner(record))) return;
    const key = body.of === 'pool' ? POOL : body.of === 'alias' ? aliasKey(user) : user;
    const { ms, counter } = shownTime(record);
    const position = positionOf(record);
    const picture = { record: toHex(id), position, ms, counter, user, image: body.image };
    const before = this.#pictures.get(key);
    if (before !== undefined && !isLater(picture, before)) return;
    this.#pictures.set(key, picture);
    this.#host.changed(user);
  }

  /** A record does not count any more. */
  remove({ id, header }: HeldRecord): void {
    if (header.kind === 'picture') this.#remove(({ record }) => record === toHex(id));
  }

  /** The records of a log from seq `length` on do not count any more. */
  cut(logKey: string, length: number): void {
    this.#remove(({ position }) => position[0] === logKey && position[1] >= length);
  }

  #remove(isRemoved: (picture: Picture) => boolean): void {
    for (const [key, picture] of this.#pictures) {
      if (!isRemoved(picture)) continue;
      this.#pictures.delete(key);
      this.#host.changed(picture.user);
    }
  }
}

function isLater(a: Picture, b: Picture): boolean {
  const difference = a.ms - b.ms || a.counter - b.counter;
  return difference === 0 ? a.record > b.record : difference > 0;
}

/** Browsers need no padding there. */
function dataUrl(image: Uint8Array): string {
  return `data:image/jpeg;base64,${toBase64url(image).replaceAll('-', '+').replaceAll('_', '/')}`;
}
