// The addresses of pools, messages and dialogs: `#/pools/POOL/messages/ENTRY?dialog=NAME`. They are in the fragment, so that
// no server learns what somebody reads. Fragments that do not begin with `/` are links with a secret, such as invites.

import type { Id } from '@rockpool/client-core';

/** A place with no field set stands for the pool that was open last. */
export interface Place {
  readonly poolId?: Id | undefined;
  /** A message of that pool. */
  readonly entryId?: Id | undefined;
  /** The pane that covers the conversation on a narrow screen. */
  readonly pane?: 'pools' | 'details' | undefined;
  readonly dialog?: string | undefined;
}

/** The page that stores nothing. It has the same places. */
export const BORROWED_PAGE = '/borrowed';

/** The fragment of the page on which somebody enters the code of a member nearby. `=` and the code may follow. */
export const NEARBY_PAGE = '#nearby';

/** Stands for the id of "My devices" where that is not known, as in the shortcuts of the manifest. */
export const OWN_POOL = 'own';

/** Stored instead of an entry id when the reader is at the end, because the address may still name an earlier message. */
export const THE_END = 'end';

const ADDRESS =
  /^#\/(?:(pools)(?:\/(\w{1,64})(?:\/messages\/([\w-]{1,200}))?(\/details)?)?)?\/?(?:\?dialog=([\w/-]{1,220}))?/;

/** [APP-3] Whether a fragment, with its `#`, is the request of an app for a pass. */
export function isAppRequest(hash: string): boolean {
  return hash.startsWith('#app=');
}

/** Whether a fragment, with its `#`, is a link for the engine. */
export function isSecretLink(hash: string): boolean {
  return hash.length > 1 && !hash.startsWith('#/') && !isAppRequest(hash);
}

/** Reads as much of a fragment as is valid, so that punctuation after a copied address does no harm. */
export function placeOf(hash: string): Place {
  const [, pools, poolId, entryId, details, dialog] = ADDRESS.exec(hash) ?? [];
  const pane = details ? 'details' : pools && !poolId ? 'pools' : undefined;
  return { poolId, entryId, pane, dialog };
}

export function hashOf({ poolId, entryId, pane, dialog }: Place): string {
  const inPool = (entryId ? `/messages/${entryId}` : '') + (pane === 'details' ? '/details' : '');
  const path = pane === 'pools' ? 'pools' : poolId ? `pools/${poolId}${inPool}` : '';
  const rest = path + (dialog ? `?dialog=${dialog}` : '');
  return rest && `#/${rest}`;
}

export function pathOf(place: Place): string {
  return `/${hashOf(place)}`;
}
