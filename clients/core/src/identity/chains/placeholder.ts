// [CLI-45] Recognises placeholder passkeys. Nodes require a passkey in the first entry of an account's chain, so an
// account that is created with only a paper key puts a placeholder there. The placeholder's private key signs the chain
// entry that adds the paper key, and is then discarded.

import {
  type Bytes,
  equalBytes,
  peekUserStatement,
  type UserState,
  utf8,
} from '@rockpool/protocol';
import { newestState, type UserChain } from './stored-chain.ts';

export const PLACEHOLDER_ID = utf8('rockpool/placeholder');
/** An account that has just been created with a paper key has this many chain entries. */
const FIRST_CHAIN_ENTRIES = 2;

const placeholderCache = new WeakMap<
  UserChain,
  { readonly length: number; readonly isFound: boolean }
>();

/**
 * Returns whether the account still has the placeholder with which it was created. Comparing ids is not enough, because
 * a thief could add a real passkey under that id to hide it. If the credential has signed anything since the account
 * was created, somebody has its private key, so it counts as a real passkey too.
 */
function hasPlaceholder(chain: UserChain): boolean {
  const { length } = chain.entries;
  const before = placeholderCache.get(chain);
  if (before?.length === length) return before.isFound;
  const isFound = scanForPlaceholder(chain);
  placeholderCache.set(chain, { length, isFound });
  return isFound;
}

function scanForPlaceholder(chain: UserChain): boolean {
  const isListed = ({ credentials }: UserState) => credentials.some(({ id }) => isPlaceholder(id));
  if (!chain.states.every(isListed)) return false;
  return chain.entries.every(({ envelope }, seq) => {
    const peeked = peekUserStatement(envelope);
    if (!peeked.ok) return false;
    const { statement, envelope: opened } = peeked.value;
    const isAdded = statement.kind === 'user.change' && isPlaceholder(statement.add?.id);
    const signs = opened.sigs.some((it) => it.by === 'passkey' && isPlaceholder(it.credential));
    return !isAdded && (!signs || seq < FIRST_CHAIN_ENTRIES);
  });
}

/** Returns the credentials with which somebody can sign, which excludes the placeholder. */
export function passkeysOf(chain: UserChain): UserState['credentials'] {
  const { credentials } = newestState(chain);
  return hasPlaceholder(chain) ? credentials.filter(({ id }) => !isPlaceholder(id)) : credentials;
}

/**
 * Returns whether all passkeys may be removed, leaving only the paper key. The account needs a placeholder for that,
 * because nodes refuse to remove the last credential of an account that stays open.
 */
export function isPaperKeyEnough(chain: UserChain): boolean {
  return newestState(chain).recovery !== undefined && hasPlaceholder(chain);
}

/** Returns whether the chain has only the entries that created the account. */
export function isNewAccount(chain: UserChain): boolean {
  return chain.entries.length <= (hasPlaceholder(chain) ? FIRST_CHAIN_ENTRIES : 1);
}

function isPlaceholder(id: Bytes | undefined): boolean {
  return id !== undefined && equalBytes(id, PLACEHOLDER_ID);
}
