// Receives files, text and links from the system's share sheet (`share_target` in the manifest). They stay in memory until
// the page takes them, so that no server sees them and a locked browser stores nothing unencrypted.

import { pathOf } from '../place/place.ts';
import { SHARE_DIALOG, type Shared } from './build.ts';
import { sharedText } from './shared-text.ts';

export const SHARE_PATH = '/share';

/** Enough to unlock the page or to sign in. Browsers end a worker after five minutes. */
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

/** Resolves when the content is taken, replaced or too old. */
function keep(form: FormData): Promise<void> {
  const textOf = (name: string) => form.getAll(name).find((it) => typeof it === 'string') ?? '';
  const files = form.getAll('files').filter((it) => it instanceof File);
  const shared = {
    text: sharedText(textOf('title'), textOf('text'), textOf('url')),
    // A form without a file sends one without a name.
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
