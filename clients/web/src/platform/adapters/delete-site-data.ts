import { deleteDB } from 'idb';
import { isSecretLink } from '../place/place.ts';
import { DATABASE, LOCKED_DATABASE } from './database.ts';
import { DRAFT_KEY_DATABASE } from './erasable-storage.ts';
import { forgetOriginals } from './stored-originals.ts';

/** Nodes answer this path with `Clear-Site-Data`. */
const CLEARED_PAGE = '/signed-out';
/** Tells that page why it was opened. */
const CLOSED = '?closed';

/** The worker has just ended, and the browser may take a moment to release its files. */
const TRIES_MAX = 50;
const RETRY_MS = 100;

/** Deletes what this page keeps in the browser. The engine must have stopped. Passkeys are not deleted. */
export async function deleteSiteData(): Promise<void> {
  localStorage.clear();
  for (const name of [DRAFT_KEY_DATABASE, DATABASE, LOCKED_DATABASE]) await deleteDB(name);
  await forgetOriginals();
  const root = await navigator.storage.getDirectory();
  for await (const name of root.keys()) await removeEntry(root, name);
}

/** Opens the page that makes the browser clear its own copies. That needs a server. */
export async function openClearedPage(isAccountClosed: boolean): Promise<'reloading' | 'offline'> {
  // The person is told if no server answers.
  const answer = await fetch(CLEARED_PAGE, { method: 'HEAD' }).catch(() => undefined);
  // Keep a secret link, such as an invite, which is still of use. Drop the address of a pool.
  const link = isSecretLink(location.hash) ? location.hash : '';
  history.replaceState(null, '', location.pathname + link);
  if (answer?.ok !== true) return 'offline';
  location.replace(CLEARED_PAGE + (isAccountClosed ? CLOSED : '') + link);
  return 'reloading';
}

/** Says why this page was opened, and changes its address, so that a reload does not clear everything again. */
export function leaveClearedPage() {
  const isStartedAnew = location.pathname === CLEARED_PAGE;
  const isAccountClosed = isStartedAnew && location.search === CLOSED;
  if (isStartedAnew) history.replaceState(null, '', `/${location.hash}`);
  return { isStartedAnew, isAccountClosed };
}

async function removeEntry(root: FileSystemDirectoryHandle, name: string): Promise<void> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await root.removeEntry(name, { recursive: true });
    } catch (error) {
      if (tries === TRIES_MAX) throw error;
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
    }
  }
}
