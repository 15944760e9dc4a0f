// The newest picture of a pool, and of each of its people.

import type { Bytes } from '@rockpool/protocol';
import { toBase64url } from '@rockpool/protocol';
import type { OpenPool } from '../../pool/open-pool.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords } from '../../records/readers.ts';

type PoolForPictures = Pick<OpenPool, 'authors' | 'memberChanged' | 'newestRecords'>;

interface Picture {
  /** Who has set it (hex). */
  readonly user: string;
  readonly image: Bytes;
  url?: string;
}

const POOL = 'pool';
const aliasName = (user: string) => `alias/${user}`;

export class Pictures {
  /** By user (hex), `aliasName` or POOL. */
  readonly #pictures: NewestRecords<Picture>;

  constructor(openPool: PoolForPictures) {
    this.#pictures = openPool.newestRecords<Picture>({
      read: (record) => {
        const body = record.header.kind === 'picture' ? secondBodyOf(record) : undefined;
        const user = body && openPool.authors.authorOf(record);
        if (body?.kind !== 'picture' || user === undefined) return undefined;
        if (body.of === 'pool' && !openPool.authors.isByOwner(record)) return undefined;
        const name = body.of === 'pool' ? POOL : body.of === 'alias' ? aliasName(user) : user;
        return [name, { user, image: body.image }];
      },
      changed: ({ user }) => openPool.memberChanged(user),
      breaksTiesById: true,
    });
  }

  /** Empty if the user (hex) has removed the picture; undefined if there never was one. */
  image(user: string): Uint8Array | undefined {
    return this.#pictures.of(user)?.image;
  }

  /** A `data:` URL of the user's (hex) picture for this pool only. */
  aliasUrl(user: string): string | undefined {
    return this.url(aliasName(user));
  }

  get poolUrl(): string | undefined {
    return this.url(POOL);
  }

  /** A `data:` URL of the user's (hex) usual picture. */
  url(user: string): string | undefined {
    const picture = this.#pictures.of(user);
    if (picture === undefined || picture.image.length === 0) return undefined;
    // Browsers need no padding there.
    picture.url ??= `data:image/jpeg;base64,${toBase64url(picture.image).replaceAll('-', '+').replaceAll('_', '/')}`;
    return picture.url;
  }
}
