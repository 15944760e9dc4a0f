// The dialog that shows the results of the connection check.

import type { ConnectionReport, Finding, PeerFinding } from '@rockpool/client-core';
import { LoaderCircle, RefreshCw } from 'lucide-react';
import { useEffect, useRef, useState } from 'react';
import english from '../../../messages/en/doctor.json' with { type: 'json' };
import { fromEngine } from '../../platform/language/language.ts';
import { rich } from '../../platform/language/rich.ts';
import { texts } from '../../platform/language/texts.ts';
import { useServices } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { deviceInWords } from '../../ui/device-words.ts';
import { Dialog } from '../../ui/dialog.tsx';
import { CopyReport, Failure } from '../../ui/failure.tsx';
import { OperatorContact } from '../../ui/operator.tsx';
import { ToneMark } from '../../ui/tone-mark.tsx';
import { useAction } from '../../ui/use-action.ts';
import { MailboxState } from '../mailbox/mailbox-state.tsx';
import { figuresInWords } from './peer-words.ts';
import './connection-dialog.css';

const t = texts('doctor', english);

/** The check runs when the dialog opens, and again on request. */
export function ConnectionDialog({ onClose }: { readonly onClose: () => void }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [report, setReport] = useState<ConnectionReport>();
  const begun = useRef(false);
  const check = async () => {
    const result = await run(() => rockpool.checkConnection());
    if (result.ok) setReport(result.value);
  };
  useEffect(() => {
    // React runs effects twice in development; one check is enough.
    if (begun.current) return;
    begun.current = true;
    void check();
  });
  return (
    <Dialog title={t('title')} onClose={onClose}>
      <div className="connection">
        <p role="status" className="connection-status">
          {busy ? (
            <>
              <LoaderCircle aria-hidden="true" /> {t('checking')}
            </>
          ) : (
            report !== undefined && (
              <>
                <ToneMark tone={report.tone} /> <strong>{fromEngine(report, 'summary')}</strong>
              </>
            )
          )}
        </p>
        {error !== undefined && <Failure error={error} />}
        {report !== undefined && <Report report={report} />}
        <CopyReport />
        <div className="dialog-actions">
          <Button icon={<RefreshCw aria-hidden="true" />} busy={busy} onClick={check}>
            {t('checkAgain')}
          </Button>
        </div>
      </div>
    </Dialog>
  );
}

function Report({ report }: { readonly report: ConnectionReport }) {
  return (
    <>
      <section>
        <h3>{t('yourNetwork')}</h3>
        <ul className="connection-list" aria-label={t('yourNetwork')}>
          {report.findings.map((finding) => (
            <FindingRow key={finding.about} finding={finding} />
          ))}
        </ul>
      </section>
      <section>
        <h3>{t('otherDevices')}</h3>
        {report.peers.length === 0 ? (
          <p className="soft small">{t('noOtherDevice')}</p>
        ) : (
          <ul className="connection-list" aria-label={t('otherDevices')}>
            {report.peers.map((peer) => (
              <PeerRow key={peer.deviceId} peer={peer} />
            ))}
          </ul>
        )}
      </section>
      <MailboxState className="connection-row" />
      <SupportDetails report={report} />
    </>
  );
}

function FindingRow({ finding }: { readonly finding: Finding }) {
  return (
    <li className="connection-row">
      <ToneMark tone={finding.tone} />
      <div>
        <p>
          <strong>{fromEngine(finding, 'title')}</strong>
        </p>
        <p className="soft small">{fromEngine(finding, 'words')}</p>
        {finding.help !== undefined && (
          <p className="small">
            {fromEngine(finding, 'help')}
            <OperatorContact after={finding.help} />
          </p>
        )}
      </div>
    </li>
  );
}

function PeerRow({ peer }: { readonly peer: PeerFinding }) {
  const figures = figuresInWords(peer);
  return (
    <li className="connection-row">
      <ToneMark tone={peer.tone} />
      <div>
        <p>{rich(t, 'peer', { name: peer.person.name, kind: peer.kind })}</p>
        <p className="soft small">
          {peer.through
            ? t('through', { device: deviceInWords(peer.through) })
            : fromEngine(peer, 'words')}
          {figures === '' ? '' : ` · ${figures}`}
        </p>
        {peer.help !== undefined && (
          <p className="small">
            {fromEngine(peer, 'help')}
            <OperatorContact after={peer.help} />
          </p>
        )}
      </div>
    </li>
  );
}

/** Technical details for troubleshooting: the STUN servers' answers, and each peer's ICE candidate pair. */
function SupportDetails({ report: { servers, peers } }: { readonly report: ConnectionReport }) {
  const pairs = peers.filter(({ pair }) => pair !== undefined);
  if (servers.length + pairs.length === 0) return null;
  return (
    <details className="connection-figures small">
      <summary>{t('forHelpers')}</summary>
      <ul aria-label={t('details')}>
        {servers.map(({ url, answered, roundTripMs }) => (
          <li key={url}>
            <code>{url}</code>{' '}
            {!answered
              ? t('noAnswer')
              : roundTripMs === undefined
                ? t('answered')
                : t('answeredIn', { ms: roundTripMs })}
          </li>
        ))}
        {pairs.map(({ deviceId, person, pair }) => (
          <li key={deviceId}>
            <bdi>{person.name}</bdi>: <code>{pair}</code>
          </li>
        ))}
      </ul>
    </details>
  );
}
