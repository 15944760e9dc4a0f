// The links to files as all devices of a person know them (LINK-4). A link's version only grows with its state, so neither a
// later download nor a restored backup brings back one that was revoked.

import {
  bytes,
  FILE_NAME_BYTES_MAX,
  map,
  oneOf,
  type SchemaType,
  text,
  uint,
} from '@rockpool/protocol';
import type { SharedValues } from '../../identity/values/shared-values.ts';
import type { Id } from '../../view/entries.ts';

export const LINKS_SECTION = 'link';
/** Added to the version of a link when it is revoked. It is more than any link has downloads. */
const REVOKED = 1_000_000_000;
const ENDED = REVOKED + 1;

const FIELDS = {
  v: oneOf(1),
  id: text(16),
  key: bytes(32),
  poolId: text(64),
  entryId: text(200),
  /** Empty once the file is gone. The key stays until the link expires, to tell visitors so. */
  name: text(FILE_NAME_BYTES_MAX + '.zip'.length),
  size: uint(),
  expiresMs: uint(),
  once: oneOf(0, 1),
  downloads: uint(),
};
export const linkSchema = map(FIELDS);
const sharedSchema = map({ ...FIELDS, device: text(64) }, { offeredMs: uint() });

export type FileLinkValue = SchemaType<typeof linkSchema>;
/** A link together with the id (hex) of the device that made it. Only that device serves its file. `offeredMs` is for devices that lack the offer. */
export type SharedLink = SchemaType<typeof sharedSchema>;

export class SharedLinks {
  readonly #values: SharedValues;

  constructor(values: SharedValues) {
    this.#values = values;
  }

  /** The links that their device has not ended. */
  all(): readonly SharedLink[] {
    return this.#values.keys(LINKS_SECTION).flatMap((id) => this.get(id) ?? []);
  }

  get(id: Id): SharedLink | undefined {
    return this.#values.get(LINKS_SECTION, id, sharedSchema);
  }

  /** Also true of a link that has ended. */
  isRevoked({ id, expiresMs }: FileLinkValue): boolean {
    return this.#values.version(LINKS_SECTION, id) >= expiresMs + REVOKED;
  }

  share(link: SharedLink): Promise<void> {
    return this.#raise(link, link.downloads, link);
  }

  /** Asks the device of the link to end it. */
  revoke(link: SharedLink): Promise<void> {
    return this.#raise(link, REVOKED, link);
  }

  end(link: FileLinkValue): Promise<void> {
    return this.#raise(link, ENDED);
  }

  #raise({ id, expiresMs }: FileLinkValue, state: number, value?: SharedLink): Promise<void> {
    return this.#values.raise(LINKS_SECTION, id, expiresMs + state, value);
  }
}
