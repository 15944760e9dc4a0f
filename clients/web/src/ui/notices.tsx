import type { Notice } from '@rockpool/client-core';
import { isOnLocalhost } from '../platform/address-kind.ts';
import { fromEngine } from '../platform/language/language.ts';
import { t } from './texts.ts';
import './notices.css';

/** Members need not know of nodes. If too few are left, the line about the servers tells them. */
const FOR_ADMINS = ['nodeStopped', 'nodeBack', 'tooFewNodes'];

/** What to say instead of blaming the servers, if this device has no network. A server on the same computer needs none. */
export function offlineInWords(): string | undefined {
  return navigator.onLine || isOnLocalhost() ? undefined : t('offline');
}

const idOf = ({ wording }: Notice) => wording?.text?.[0]?.id ?? '';

/** The page of a signed-in person names the connection's state elsewhere, for as long as it lasts. */
export function noticesFor(notices: readonly Notice[], isAdmin = false): readonly Notice[] {
  const untold = ['serversUnreachable', ...(isAdmin ? [] : FOR_ADMINS)];
  return notices.filter((notice) => !untold.includes(idOf(notice)));
}

/** Short notices. Screen readers announce them without interrupting. */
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
