// The pictures of a pool's people. The newest one of each has a row of its own, because its record may be old.

import {
  bytes,
  bytesUpTo,
  decodeCbor,
  decodeSecondBody,
  encodeCbor,
  equalBytes,
  map,
  oneOf,
  PICTURE_BYTES_MAX,
  type Ref,
  type ShapeType,
  toBase64url,
  toHex,
  uint,
} from '@rockpool/protocol';
import { type HeldRecord, shownTime } from '../messages/device-log.ts';
import type { Platform } from '../ports.ts';
import { rowKeys } from '../store/row-keys.ts';
import type { RowWriter } from '../store/row-writer.ts';

const rowShape = map({
  v: oneOf(1),
  record: bytes(32),
  ms: uint(),
  counter: uint(),
  image: bytesUpTo(PICTURE_BYTES_MAX),
});
type Picture = ShapeType<typeof rowShape>;
const ROW_BYTES_MAX = PICTURE_BYTES_MAX + 256;

export interface PicturesHost {
  readonly platform: Platform;
  readonly writer: RowWriter;
  readonly pool: Ref;
  /** The member who owns the device (hex). */
  userOf(device: string): Ref | undefined;
  changed(user: string): void;
}

export class Pictures {
  readonly #host: PicturesHost;
  readonly #prefix: string;
  /** By user (hex). */
  readonly #pictures = new Map<string, Picture>();
  readonly #urls = new WeakMap<Picture, string>();

  constructor(host: PicturesHost) {
    this.#host = host;
    this.#prefix = rowKeys.pictures(host.pool[1]);
  }

  async load(): Promise<void> {
    for (const [key, row] of await this.#host.platform.store.list(this.#prefix)) {
      const decoded = decodeCbor(row, rowShape, ROW_BYTES_MAX);
      if (decoded.ok) this.#pictures.set(key.slice(this.#prefix.length), decoded.value);
    }
  }

  /** Empty if the user (hex) has removed the picture; undefined if there never was one. */
  image(user: string): Uint8Array | undefined {
    return this.#pictures.get(user)?.image;
  }

  /** A `data:` URL. */
  url(user: string): string | undefined {
    const picture = this.#pictures.get(user);
    if (picture === undefined || picture.image.length === 0) return undefined;
    const url = this.#urls.get(picture) ?? dataUrl(picture.image);
    this.#urls.set(picture, url);
    return url;
  }

  /** Reads a record of any kind. */
  add(record: HeldRecord): void {
    const { id, header, wire } = record;
    if (header.kind !== 'picture' || header.flags === undefined || wire.body === undefined) return;
    const body = decodeSecondBody(header.kind, wire.body);
    const user = this.#userOf(header.device);
    if (!body.ok || body.value.kind !== 'picture' || user === undefined) return;
    const { ms, counter } = shownTime(record);
    const picture = { v: 1, record: id, ms, counter, image: body.value.image } as const;
    const before = this.#pictures.get(user);
    if (before === undefined || isLater(picture, before)) this.#set(user, picture);
  }

  /** A record does not count any more. */
  remove({ id, header }: HeldRecord): void {
    const user = header.kind === 'picture' ? this.#userOf(header.device) : undefined;
    const shown = this.#pictures.get(user ?? '');
    if (user !== undefined && shown && equalBytes(shown.record, id)) this.#set(user, undefined);
  }

  #userOf(device: Uint8Array): string | undefined {
    const user = this.#host.userOf(toHex(device));
    return user && toHex(user[1]);
  }

  #set(user: string, picture: Picture | undefined): void {
    if (picture === undefined) this.#pictures.delete(user);
    else this.#pictures.set(user, picture);
    this.#host.writer.put(this.#prefix + user, picture && encodeCbor(picture)).catch(() => {});
    this.#host.changed(user);
  }
}

function isLater(a: Picture, b: Picture): boolean {
  const difference = a.ms - b.ms || a.counter - b.counter;
  return difference === 0 ? toHex(a.record) > toHex(b.record) : difference > 0;
}

/** Browsers need no padding there. */
function dataUrl(image: Uint8Array): string {
  return `data:image/jpeg;base64,${toBase64url(image).replaceAll('-', '+').replaceAll('_', '/')}`;
}
