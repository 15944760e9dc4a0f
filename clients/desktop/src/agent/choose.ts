// Finds the pool, person, device or invite that somebody typed, by its name or by a prefix of its name or id.

import type { ClientView, Id, OwnDeviceView, PoolView } from '@rockpool/client-core';
import { AgentError, type AgentErrorCode } from '../platform/agent-errors.ts';

const CANDIDATES_MAX = 10;
const ID_CHARACTERS_SHOWN = 8;
const WHOLE_ID = /^[0-9a-f]{64}$/;

interface Choosable {
  readonly id: Id;
  readonly name: string;
}

interface Words {
  readonly unknown: AgentErrorCode;
  readonly ambiguous: AgentErrorCode;
  readonly none: string;
  /** In an error message, these words introduce the list of all choices. */
  readonly all: string;
}

const POOL_WORDS: Words = {
  unknown: 'POOL_UNKNOWN',
  ambiguous: 'POOL_AMBIGUOUS',
  none: 'you have no pools yet',
  all: 'your pools are ',
};
export const OTHER_WORDS: Words = {
  unknown: 'CHOICE_UNKNOWN',
  ambiguous: 'CHOICE_AMBIGUOUS',
  none: 'there is none',
  all: 'there are ',
};

export function choosePool<P extends Choosable>(pools: readonly P[], choice: string): P {
  return choose(pools, choice, POOL_WORDS);
}

const OWN_POOL_WORDS = ['me', 'myself', 'my devices', 'my-devices'];
export const KIND_WORDS: Readonly<Record<OwnDeviceView['kind'], string>> = {
  browser: 'browser',
  phone: 'phone',
  desktop: 'desktop',
  anchor: 'always-on',
};

/**
 * Returns "My devices" if `choice` is exactly one of OWN_POOL_WORDS. Otherwise returns the matching pool or, if no pool
 * matches, another of the person's devices by its name or kind. Other people can create and name a private chat, or a
 * pool to which they add this person, so such a pool never wins over another match.
 */
export function chooseRecipient(
  { pools, ownPool, me }: ClientView,
  choice: string,
): { readonly pool: PoolView; readonly device?: Choosable } {
  const wanted = normalized(choice);
  if (OWN_POOL_WORDS.includes(wanted) || wanted === ownPool?.id) {
    if (ownPool === undefined)
      throw new AgentError('POOL_UNKNOWN', '"My devices" is not open yet.');
    return { pool: ownPool };
  }
  const others = (me?.devices ?? [])
    .filter(({ isThis, isTemporary }) => !isThis && !isTemporary)
    .map(({ deviceId: id, kind, name = KIND_WORDS[kind] }) => ({ id, name, kind }));
  const isNamed = others.some(({ name }) => normalized(name) === wanted);
  const ofKind = others.filter(({ kind }) =>
    [kind, KIND_WORDS[kind]].includes(wanted.replace(/^my /, '')),
  );
  const devices = isNamed || ofKind.length === 0 ? matches(others, choice) : ofKind;
  if (ownPool === undefined || matches(pools, choice).length > 0) {
    const pool = choosePool(pools, choice);
    const rivals = [
      ...matches(
        pools.filter((it) => it !== pool),
        choice,
      ),
      ...devices,
    ];
    if ((pool.chat || pool.addedBy) && rivals.length > 0)
      throw new AgentError('POOL_AMBIGUOUS', `"${choice}": ${list([pool, ...rivals])}.`);
    return { pool };
  }
  const [device, ...more] = devices;
  if (device === undefined) {
    const inPools = pools.length === 0 ? POOL_WORDS.none : POOL_WORDS.all + list(pools);
    const own = others.length === 0 ? '' : `, and "me" is all your devices: ${list(others)}`;
    throw new AgentError('POOL_UNKNOWN', `"${choice}": ${inPools}${own}.`);
  }
  if (more.length > 0)
    throw new AgentError('CHOICE_AMBIGUOUS', `"${choice}": ${list([device, ...more])}.`);
  return { pool: ownPool, device: { id: device.id, name: device.name } };
}

/** Returns the error to throw if the person named one of their devices where only a whole pool is allowed. */
export function noPool(device: string): AgentError {
  return new AgentError('POOL_UNKNOWN', `"${device}" is a device; "me" is all your devices.`);
}

/** Returns the only item that matches `choice`. Otherwise throws an AgentError that lists the candidates. */
export function choose<C extends Choosable>(
  items: readonly C[],
  choice: string,
  words = OTHER_WORDS,
): C {
  const found = matches(items, choice);
  const [only] = found;
  if (only !== undefined && found.length === 1) return only;
  if (found.length > 0) throw new AgentError(words.ambiguous, `"${choice}": ${list(found)}.`);
  const choices = items.length === 0 ? words.none : words.all + list(items);
  throw new AgentError(words.unknown, `"${choice}": ${choices}.`);
}

/**
 * Returns the item whose id is `choice`, or else all items with exactly that name, or else all items whose name or id
 * begins with `choice`.
 */
function matches<C extends Choosable>(items: readonly C[], choice: string): readonly C[] {
  const wanted = normalized(choice);
  // A whole id is never matched against names, because a member could use another member's id as a name.
  if (WHOLE_ID.test(wanted)) return items.filter(({ id }) => id === wanted);
  const exact = items.filter(({ name }) => normalized(name) === wanted);
  if (exact.length > 0 || wanted === '') return exact;
  return items.filter(({ id, name }) => {
    return normalized(name).startsWith(wanted) || id.startsWith(wanted);
  });
}

/** Returns a prefix of the id that is long enough for choosePool(). */
export function shortId(id: Id): string {
  return id.slice(0, ID_CHARACTERS_SHOWN);
}

function normalized(text: string): string {
  return text.normalize('NFC').trim().toLocaleLowerCase('en');
}

function list(items: readonly Choosable[]): string {
  const shown = items.slice(0, CANDIDATES_MAX).map(({ id, name }) => `${name} (${shortId(id)})`);
  const more = items.length - shown.length;
  return shown.join(', ') + (more > 0 ? ` and ${more} more` : '');
}
