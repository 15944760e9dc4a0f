// Syncs the file links among all of a person's devices (LINK-4). The highest version of a link wins, and the version
// grows from active to revoked to ended. So neither a later download nor a restored backup brings back a revoked link.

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
/** This number is added to a link's version when the link is revoked. It exceeds any link's number of downloads. */
const REVOKED_VERSION_OFFSET = 1_000_000_000;
const ENDED_VERSION_OFFSET = REVOKED_VERSION_OFFSET + 1;

const FIELDS = {
  v: oneOf(1),
  id: text(16),
  key: bytes(32),
  poolId: text(64),
  entryId: text(200),
  /**
   * The name is empty once the file is gone. The key stays until the link expires, so that visitors can be told that
   * the file is gone.
   */
  name: text(FILE_NAME_BYTES_MAX + '.zip'.length),
  size: uint(),
  expiresMs: uint(),
  once: oneOf(0, 1),
  downloads: uint(),
};
export const linkSchema = map(FIELDS);
const sharedSchema = map({ ...FIELDS, device: text(64) }, { offeredMs: uint() });

export type FileLinkValue = SchemaType<typeof linkSchema>;
/**
 * A shared link also has the id (in hex) of the device that made it, which alone serves the file. `offeredMs` is when
 * the file was sent to its pool, so that a device without that message can tell when the file expires.
 */
export type SharedLink = SchemaType<typeof sharedSchema>;

export class SharedLinks {
  readonly #values: SharedValues;

  constructor(values: SharedValues) {
    this.#values = values;
  }

  /** Returns the links that their serving device has not ended. */
  all(): readonly SharedLink[] {
    return this.#values.keys(LINKS_SECTION).flatMap((id) => this.get(id) ?? []);
  }

  get(id: Id): SharedLink | undefined {
    return this.#values.get(LINKS_SECTION, id, sharedSchema);
  }

  /** A link that has ended also counts as revoked. */
  isRevoked({ id, expiresMs }: FileLinkValue): boolean {
    return this.#values.version(LINKS_SECTION, id) >= expiresMs + REVOKED_VERSION_OFFSET;
  }

  share(link: SharedLink): Promise<void> {
    return this.#raise(link, link.downloads, link);
  }

  /** Asks the device that serves the link to end it. */
  revoke(link: SharedLink): Promise<void> {
    return this.#raise(link, REVOKED_VERSION_OFFSET, link);
  }

  end(link: FileLinkValue): Promise<void> {
    return this.#raise(link, ENDED_VERSION_OFFSET);
  }

  #raise({ id, expiresMs }: FileLinkValue, state: number, value?: SharedLink): Promise<void> {
    return this.#values.raise(LINKS_SECTION, id, expiresMs + state, value);
  }
}
