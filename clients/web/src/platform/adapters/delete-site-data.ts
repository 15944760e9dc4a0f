// Deletes the data that this site has stored in the browser.

import { deleteDB } from 'idb';
import { isSecretLink } from '../place/place.ts';
import { DATABASE, LOCKED_DATABASE } from './database.ts';
import { DRAFT_KEY_DATABASE } from './erasable-storage.ts';
import { forgetOriginals } from './stored-originals.ts';

/** Nodes answer this path with `Clear-Site-Data`. */
const CLEARED_PAGE = '/signed-out';
/** This query string tells the signed-out page that the account was closed. */
const CLOSED = '?closed';

/**
 * Deleting a file is retried, because the browser may take a moment to release the files of the blob worker that has
 * just ended.
 */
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

/**
 * Opens the signed-out page, whose `Clear-Site-Data` header makes the browser clear its own copies. Returns 'offline'
 * if no server delivers the page.
 */
export async function openClearedPage(isAccountClosed: boolean): Promise<'reloading' | 'offline'> {
  // A failed request becomes the result 'offline' below, which is shown to the person.
  const answer = await fetch(CLEARED_PAGE, { method: 'HEAD' }).catch(() => undefined);
  // A secret link, such as an invite link, is kept because it is still usable. The URL of a pool is dropped.
  const link = isSecretLink(location.hash) ? location.hash : '';
  history.replaceState(null, '', location.pathname + link);
  if (answer?.ok !== true) return 'offline';
  location.replace(CLEARED_PAGE + (isAccountClosed ? CLOSED : '') + link);
  return 'reloading';
}

/**
 * Returns why the page was opened. On the signed-out page, also changes the URL, so that a reload does not clear the
 * site's data again.
 */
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
