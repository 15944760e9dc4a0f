// Filters and renders the engine's short notices.

import type { Notice } from '@rockpool/client-core';
import { isOnLocalhost } from '../platform/address-kind.ts';
import { fromEngine } from '../platform/language/language.ts';
import { t } from './texts.ts';
import './notices.css';

/**
 * Only administrators see these notices, because members need not know about nodes. If too few nodes remain, members
 * learn that from the server status line.
 */
const FOR_ADMINS = ['nodeStopped', 'nodeBack', 'tooFewNodes'];

/**
 * If this device has no network, returns a text that says so, to show instead of "servers unreachable". Returns
 * undefined on localhost, because a local server needs no network.
 */
export function offlineInWords(): string | undefined {
  return navigator.onLine || isOnLocalhost() ? undefined : t('offline');
}

const idOf = ({ wording }: Notice) => wording?.text?.[0]?.id ?? '';

/**
 * Returns the notices to show to a signed-in person. `serversUnreachable` is omitted, because the page shows the
 * connection state elsewhere for as long as that state lasts.
 */
export function noticesFor(notices: readonly Notice[], isAdmin = false): readonly Notice[] {
  const untold = ['serversUnreachable', ...(isAdmin ? [] : FOR_ADMINS)];
  return notices.filter((notice) => !untold.includes(idOf(notice)));
}

/** Shows short notices, which screen readers announce without interrupting. */
export function Notices(props: { readonly notices: readonly Notice[] }) {
  const notices = props.notices.filter((notice) => !FOR_ADMINS.includes(idOf(notice)));
  return (
    <div className="notices" role="status" aria-live="polite">
      {notices.map((notice) => (
        <p key={notice.id} className={`notice notice-${notice.tone}`}>
          {(idOf(notice) === 'serversUnreachable' && offlineInWords()) ||
            fromEngine(notice, 'text')}
        </p>
      ))}
    </div>
  );
}
