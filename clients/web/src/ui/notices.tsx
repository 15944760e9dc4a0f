import type { Notice } from '@rockpool/client-core';
import { fromEngine } from '../platform/language/language.ts';
import './notices.css';

/** Short notices, for example about a node that stopped. Screen readers announce them without interrupting. */
export function Notices({ notices }: { readonly notices: readonly Notice[] }) {
  return (
    <div className="notices" role="status" aria-live="polite">
      {notices.map((notice) => (
        <p key={notice.id} className={`notice notice-${notice.tone}`}>
          {fromEngine(notice, 'text')}
        </p>
      ))}
    </div>
  );
}
