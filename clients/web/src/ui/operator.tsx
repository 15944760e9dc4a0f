// What whoever runs the servers says about themselves.

import { useContext } from 'react';
import { isAgentWindow } from '../platform/adapters/agent-window.ts';
import { ServicesContext, useView } from '../platform/services.ts';
import { t } from './texts.ts';
import './operator.css';

/** Follows a sentence that sends people to the operator. With `after`, it is shown only if that English text does so. */
export function OperatorContact({ after }: { readonly after?: string }) {
  // A failure at the start is shown before there is an engine.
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
