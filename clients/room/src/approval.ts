// [APP-3] How a page gets its pass, and keeps it in the IndexedDB of its own origin.

import { equalBytes, VERSION } from '@rockpool/protocol';
import { type AppGrant, decodeAppAnswer, encodeAppRequest } from '@rockpool/protocol/app';
import { openDB } from 'idb';
import type { VerifiedChains } from './chains.ts';
import { createKey, ECDSA, type OwnKey } from './keys.ts';
import type { Credentials } from './platform.ts';
import { RoomError } from './room-error.ts';

const NAME = 'rockpool-room';
/** Several tabs may be waiting for approval. */
const ASKED_MAX = 8;

/** One for each server. */
interface Row {
  readonly asked?: readonly OwnKey[];
  readonly held?: { readonly grant: AppGrant; readonly key: CryptoKey } | undefined;
  /** Another version of the module may have other states, and verifies the chains again. */
  readonly cache?: { readonly version: string; readonly chains: VerifiedChains } | undefined;
}

/** Read at import, so that the app finds its own fragment in the address again before it looks. */
let answer = typeof location === 'undefined' ? undefined : takeAnswer();
let taking: Promise<void> | undefined;

function takeAnswer() {
  const found = decodeAppAnswer(location.hash.slice(1));
  if (found === undefined) return undefined;
  const own = sessionStorage.getItem(NAME) ?? '';
  sessionStorage.removeItem(NAME);
  history.replaceState(history.state, '', pageAddress() + own);
  return found;
}

function pageAddress(): string {
  return location.origin + location.pathname + location.search;
}

/** `isNew`: the pass has just been approved, so asking again would not help. */
export async function readCredentials(
  server: string,
): Promise<{ readonly credentials: Credentials | undefined; readonly isNew: boolean }> {
  // Calls of `join` that begin together get the same answer.
  const isNew = answer !== undefined;
  taking ??= keepAnswer(server).finally(() => {
    answer = undefined;
    taking = undefined;
  });
  await taking;
  const { held, cache } = await change(server);
  if (held === undefined) return { credentials: undefined, isNew };
  const keepChains = (chains: VerifiedChains) => {
    const keep = (row: Row) =>
      holds(row, held.grant) ? { ...row, cache: { version: VERSION, chains } } : row;
    change(server, keep).catch((error) => console.warn(error));
  };
  const chains = cache?.version === VERSION ? cache.chains : undefined;
  return { credentials: { ...held, chains, keepChains }, isNew };
}

async function keepAnswer(server: string): Promise<void> {
  if (answer === undefined) return;
  if (!answer.ok) throw new RoomError(answer.code);
  const grant = answer.value;
  // Each request has a new key. So a link from somebody else, with a pass for another pool, finds none.
  await change(server, (row) => {
    const own = row.asked?.find(({ point }) => equalBytes(point, grant.pass.key));
    const asked = row.asked?.filter((it) => it !== own) ?? [];
    return own ? { asked, held: { grant, key: own.key } } : row;
  });
}

/** Another tab may have got a new pass meanwhile. */
export async function forgetPass(server: string, grant: AppGrant): Promise<void> {
  await change(server, (row) =>
    holds(row, grant) ? { ...row, held: undefined, cache: undefined } : row,
  );
}

export async function askForApproval(server: string): Promise<never> {
  const own = await createKey(ECDSA);
  await change(server, (row) => ({ ...row, asked: [...(row.asked ?? []), own].slice(-ASKED_MAX) }));
  sessionStorage.setItem(NAME, location.hash);
  // A browser may show this very page again after Back, where `join` would wait for ever.
  const cameBack = new Promise((resolve) =>
    addEventListener('pageshow', ({ persisted }) => persisted && resolve(0)),
  );
  location.assign(`${server}/#${encodeAppRequest({ returnTo: pageAddress(), key: own.point })}`);
  await cameBack;
  throw new RoomError('APP_REFUSED');
}

function holds({ held }: Row, { pass }: AppGrant): boolean {
  return held !== undefined && equalBytes(held.grant.pass.key, pass.key);
}

/** Reads the row, and replaces it in the same transaction if `next` is given. */
async function change(server: string, next?: (row: Row) => Row): Promise<Row> {
  try {
    const db = await openDB(NAME, 1, { upgrade: (fresh) => void fresh.createObjectStore(NAME) });
    const { store, done } = db.transaction(NAME, next ? 'readwrite' : 'readonly');
    db.close();
    const work = async (): Promise<Row> => {
      const row: Row = (await store.get(server)) ?? {};
      if (next) await store.put?.(next(row), server);
      return row;
    };
    return (await Promise.all([work(), done]))[0];
  } catch (cause) {
    throw new RoomError('APP_USAGE', 'this page cannot use IndexedDB', cause);
  }
}
