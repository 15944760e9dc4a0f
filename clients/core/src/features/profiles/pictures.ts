// Tracks the newest picture of a pool and of each of its members.

import type { Bytes } from '@rockpool/protocol';
import { toBase64url } from '@rockpool/protocol';
import type { PoolWithMessages } from '../../pool/open-pool.ts';
import { secondBodyOf } from '../../records/logs/second-body.ts';
import type { NewestRecords } from '../../records/readers.ts';

interface Picture {
  /** This is the id (in hex) of the user who set the picture. */
  readonly user: string;
  readonly image: Bytes;
  url?: string;
}

const POOL = 'pool';
const aliasName = (user: string) => `alias/${user}`;

export class Pictures {
  /** Each key is a user id in hex, a result of `aliasName`, or POOL. */
  readonly #pictures: NewestRecords<Picture>;

  constructor(openPool: PoolWithMessages) {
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

  /** Returns an empty array if `user` (an id in hex) has removed their picture, and undefined if they never had one. */
  image(user: string): Uint8Array | undefined {
    return this.#pictures.of(user)?.image;
  }

  /** Returns a `data:` URL of the picture that `user` (an id in hex) has chosen for this pool only. */
  aliasUrl(user: string): string | undefined {
    return this.url(aliasName(user));
  }

  get poolUrl(): string | undefined {
    return this.url(POOL);
  }

  /** Returns a `data:` URL of the usual picture of `user` (an id in hex). */
  url(user: string): string | undefined {
    const picture = this.#pictures.of(user);
    if (picture === undefined || picture.image.length === 0) return undefined;
    // Browsers need no base64 padding in a `data:` URL.
    picture.url ??= `data:image/jpeg;base64,${toBase64url(picture.image).replaceAll('-', '+').replaceAll('_', '/')}`;
    return picture.url;
  }
}
