// [CLI-45] Nodes demand a passkey in each genesis. An account that is made without one has a placeholder there: a credential whose
// private key signs the link that names the paper key, and is then dropped.

import {
  type Bytes,
  equalBytes,
  peekUserStatement,
  type UserState,
  utf8,
} from '@rockpool/protocol';
import { newestState, type UserChain } from './stored-chain.ts';

export const PLACEHOLDER_ID = utf8('rockpool/placeholder');
/** The links of an account that has just been made with a paper key. */
const FIRST_CHAIN_ENTRIES = 2;

const read = new WeakMap<UserChain, { readonly length: number; readonly isFound: boolean }>();

/**
 * Whether the account still has its placeholder. The id alone does not make one, or a thief could hide a passkey under it. Nor is
 * it one after it has signed again, because somebody has its key then.
 */
function hasPlaceholder(chain: UserChain): boolean {
  const { length } = chain.entries;
  const before = read.get(chain);
  if (before?.length === length) return before.isFound;
  const isFound = scanForPlaceholder(chain);
  read.set(chain, { length, isFound });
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

/** The credentials with which somebody can sign. */
export function passkeysOf(chain: UserChain): UserState['credentials'] {
  const { credentials } = newestState(chain);
  return hasPlaceholder(chain) ? credentials.filter(({ id }) => !isPlaceholder(id)) : credentials;
}

/** Whether the account can be without passkeys. Nodes let the last credential go only when the account is closed. */
export function isPaperKeyEnough(chain: UserChain): boolean {
  return newestState(chain).recovery !== undefined && hasPlaceholder(chain);
}

/** Whether the chain has only the links with which the account was made. */
export function isJustMade(chain: UserChain): boolean {
  return chain.entries.length <= (hasPlaceholder(chain) ? FIRST_CHAIN_ENTRIES : 1);
}

function isPlaceholder(id: Bytes | undefined): boolean {
  return id !== undefined && equalBytes(id, PLACEHOLDER_ID);
}
