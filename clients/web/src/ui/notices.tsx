import type { Notice } from '@rockpool/client-core';
import { fromEngine } from '../platform/language/language.ts';
import './notices.css';

/** One node that stops or returns changes nothing for members. They find it in Settings. */
const FOR_ADMINS = ['nodeStopped', 'nodeBack'];

/** Short notices. Screen readers announce them without interrupting. */
export function Notices(props: {
  readonly notices: readonly Notice[];
  readonly isAdmin?: boolean | undefined;
}) {
  const notices = props.notices.filter(
    ({ wording }) => props.isAdmin || !FOR_ADMINS.includes(wording?.text?.[0]?.id ?? ''),
  );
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
