// Shows the contact details and the privacy notice that the servers' operator has published.

import { useContext } from 'react';
import { isAgentWindow } from '../platform/adapters/agent-window.ts';
import { ServicesContext, useView } from '../platform/services.ts';
import { t } from './texts.ts';
import './operator.css';

/**
 * Appends the operator's contact details to a sentence. If `after` has that sentence in English, they are shown only if
 * it tells people to ask whoever runs the servers.
 */
export function OperatorContact({ after }: { readonly after?: string }) {
  // There may be no engine yet, because a failure during start-up is shown before the engine exists.
  const hasEngine = useContext(ServicesContext) !== undefined;
  return hasEngine && (after === undefined || /runs the(se)? server/.test(after)) && <Contact />;
}

function Contact() {
  const { contact } = useView().server;
  if (contact === undefined) return null;
  const mail = /^[\w.+-]+@[\w.-]+$/.test(contact) ? `mailto:${contact}` : undefined;
  const href = /^https:\/\/\S+$/.test(contact) ? contact : mail;
  return (
    <>
      {' '}
      {t('operator.contact')}{' '}
      <bdi className="operator-contact">
        {href === undefined ? (
          contact
        ) : (
          <a href={href} target="_blank" rel="noreferrer">
            {contact}
          </a>
        )}
      </bdi>
    </>
  );
}

export function OperatorLine() {
  const { contact, noticeAt } = useView().server;
  if (contact === undefined && noticeAt === undefined) return null;
  return (
    <p className="soft small">
      {noticeAt && (
        <a href={`${isAgentWindow ? noticeAt : ''}/privacy.html`} target="_blank" rel="noreferrer">
          {t('operator.notice')}
        </a>
      )}
      {noticeAt && contact && ' ·'}
      <Contact />
    </p>
  );
}
