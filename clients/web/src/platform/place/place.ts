// Parses and builds the app's routes, called places: `#/pools/POOL/messages/ENTRY?dialog=NAME`. They are in the URL's
// fragment, so that no server learns what somebody reads. Fragments that do not begin with `/` are links with a secret,
// such as invites.

import type { Id } from '@rockpool/client-core';

/** A place with no field set stands for the pool that was open last. */
export interface Place {
  readonly poolId?: Id | undefined;
  /** The id of a message in the pool `poolId`. */
  readonly entryId?: Id | undefined;
  /** The pane that covers the conversation on a narrow screen. */
  readonly pane?: 'pools' | 'details' | undefined;
  readonly dialog?: string | undefined;
}

/** The page at this path is for borrowed computers and stores nothing. It uses the same fragments as the normal page. */
export const BORROWED_PAGE = '/borrowed';

/**
 * This fragment opens the page on which a short code fetches a text or file from somebody nearby. The form
 * `#nearby=CODE` supplies the code, so that nobody has to type it.
 */
export const NEARBY_PAGE = '#nearby';

/**
 * This placeholder replaces the pool id of "My devices" where the id is not known, as in the shortcuts of the web app
 * manifest.
 */
export const OWN_POOL = 'own';

/**
 * The saved scroll position at the bottom of a conversation. It needs a value of its own, because without a saved
 * position the list would scroll to the earlier message that the URL may still name.
 */
export const CONVERSATION_END = 'end';

const ADDRESS =
  /^#\/(?:(pools)(?:\/(\w{1,64})(?:\/messages\/([\w-]{1,200}))?(\/details)?)?)?\/?(?:\?dialog=([\w/-]{1,220}))?/;

/** [APP-3] Returns true if a fragment, including its `#`, is a third-party app's request for access to a pool. */
export function isAppRequest(hash: string): boolean {
  return hash.startsWith('#app=');
}

/** Returns true if a fragment, including its `#`, is a link with a secret, which the engine handles. */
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
