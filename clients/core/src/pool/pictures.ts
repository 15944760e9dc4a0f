// The newest picture of each of a pool's people.

import { type Bytes, type Ref, toBase64url, toHex } from '@rockpool/protocol';
import { type HeldRecord, type Position, positionOf, shownTime } from '../messages/device-log.ts';
import type { HybridTime } from '../messages/hybrid-clock.ts';
import { secondBodyOf } from '../messages/second-body.ts';

interface Picture extends HybridTime {
  /** The id of its record (hex). */
  readonly record: string;
  readonly position: Position;
  readonly image: Bytes;
}

export interface PicturesHost {
  /** The member who owns the device (hex). */
  userOf(device: string): Ref | undefined;
  changed(user: string): void;
}

export class Pictures {
  readonly #host: PicturesHost;
  /** By user (hex). */
  readonly #pictures = new Map<string, Picture>();
  readonly #urls = new WeakMap<Picture, string>();

  constructor(host: PicturesHost) {
    this.#host = host;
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
    const { id, header } = record;
    const body = header.kind === 'picture' ? secondBodyOf(record) : undefined;
    if (body?.kind !== 'picture') return;
    const user = this.#userOf(header.device);
    if (user === undefined) return;
    const { ms, counter } = shownTime(record);
    const position = positionOf(record);
    const picture = { record: toHex(id), position, ms, counter, image: body.image };
    const before = this.#pictures.get(user);
    if (before === undefined || isLater(picture, before)) this.#set(user, picture);
  }

  /** A record does not count any more. */
  remove({ id, header }: HeldRecord): void {
    const user = header.kind === 'picture' ? this.#userOf(header.device) : undefined;
    const shown = this.#pictures.get(user ?? '');
    if (user !== undefined && shown?.record === toHex(id)) this.#set(user, undefined);
  }

  /** The records of a log from seq `length` on do not count any more. */
  cut(logKey: string, length: number): void {
    for (const [user, { position }] of this.#pictures) {
      if (position[0] === logKey && position[1] >= length) this.#set(user, undefined);
    }
  }

  #userOf(device: Uint8Array): string | undefined {
    const user = this.#host.userOf(toHex(device));
    return user && toHex(user[1]);
  }

  #set(user: string, picture: Picture | undefined): void {
    if (picture === undefined) this.#pictures.delete(user);
    else this.#pictures.set(user, picture);
    this.#host.changed(user);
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
