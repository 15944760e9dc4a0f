// Receives files, text and links from the system's share sheet (`share_target` in the manifest). The content stays in
// memory until the page fetches it, so that no server sees it and a locked browser stores nothing unencrypted.

import { pathOf } from '../place/place.ts';
import { SHARE_DIALOG, type Shared } from './build.ts';
import { sharedText } from './shared-text.ts';

export const SHARE_PATH = '/share';

/**
 * Shared content is kept long enough for the person to unlock the page or to sign in. Browsers end a service worker
 * after five minutes.
 */
const KEEP_MS = 4 * 60_000;

let waiting: { readonly shared: Shared; readonly release: () => void } | undefined;

export function receiveShare(event: FetchEvent): void {
  const received = event.request.formData().catch(() => new FormData());
  event.waitUntil(received.then(keep));
  const page = new URL(pathOf({ dialog: SHARE_DIALOG }), event.request.url);
  event.respondWith(received.then(() => Response.redirect(page, 303)));
}

export function takeShared(): Shared | undefined {
  const shared = waiting?.shared;
  waiting?.release();
  return shared;
}

/**
 * Keeps the shared content in memory. Resolves when the page has fetched the content, or when the content is replaced
 * or has expired.
 */
function keep(form: FormData): Promise<void> {
  const textOf = (name: string) => form.getAll(name).find((it) => typeof it === 'string') ?? '';
  const files = form.getAll('files').filter((it) => it instanceof File);
  const shared = {
    text: sharedText(textOf('title'), textOf('text'), textOf('url')),
    // A form in which no file was chosen contains one file with an empty name.
    files: files.filter(({ name }) => name !== ''),
  };
  waiting?.release();
  return new Promise((resolve) => {
    const release = () => {
      clearTimeout(timer);
      waiting = undefined;
      resolve();
    };
    const timer = setTimeout(release, KEEP_MS);
    waiting = { shared, release };
  });
}
