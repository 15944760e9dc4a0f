// The administrator's page, which shows the state of the nodes, the servers' settings and the accounts.

import type { Overview } from '@rockpool/protocol';
import { useState } from 'react';
import { fromNode } from '../../platform/language/language.ts';
import { useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { copyText } from '../../ui/copy-text.ts';
import { Failure } from '../../ui/failure.tsx';
import { ToneMark } from '../../ui/tone-mark.tsx';
import { timeInWords } from '../../ui/words.ts';
import { MailboxState } from '../mailbox/mailbox-state.tsx';
import { AccountLimits } from './account-limits.tsx';
import { AccountList } from './account-list.tsx';
import { figuresOf, NODE_TONES, reportOf, sentence, summaryOf } from './admin-words.ts';
import { OperatorForm } from './operator-form.tsx';
import { t } from './texts.ts';
import { usePolledAnswer } from './use-current.ts';
import './admin-page.css';

const OVERVIEW = { op: 'overview' } as const;

export function AdminPage() {
  const { overview, error, refresh } = usePolledAnswer(OVERVIEW);
  const lacksMailbox = useView().me?.mailbox === undefined;
  if (error && (overview === undefined || error.code === 'AUTH_NOT_ADMIN'))
    return <Failure error={error} />;
  return (
    <div className="admin">
      {error && <Failure error={error} />}
      <div role="status">
        {overview === undefined && t('asking')}
        {overview &&
          (error ? (
            t('outdated', { time: timeInWords(overview.time) })
          ) : (
            <Summary overview={overview} />
          ))}
      </div>
      {overview && (
        <>
          <OtherFindings overview={overview} />
          {overview.unconnected && lacksMailbox && (
            <div className="admin-finding">
              <ToneMark tone="fair" />
              <p>{t('mailboxWouldHelp')}</p>
            </div>
          )}
          <Nodes overview={overview} />
          <MailboxState className="admin-finding" isForAdmin />
          <AccountLimits settings={overview.settings} onSaved={refresh} />
          {overview.operator && <OperatorForm operator={overview.operator} onSaved={refresh} />}
          <AccountList />
        </>
      )}
    </div>
  );
}

function Summary({ overview }: { readonly overview: Overview }) {
  const { tone = 'good', remedy } = overview.findings[0] ?? {};
  return (
    <div className="admin-finding admin-summary" data-tone={tone}>
      <ToneMark tone={tone} />
      <p>
        <strong>{summaryOf(overview)}</strong> {remedy && fromNode(remedy)}
      </p>
    </div>
  );
}

function OtherFindings({ overview: { findings } }: { readonly overview: Overview }) {
  if (findings.length < 2) return null;
  return (
    <ul className="admin-findings" aria-label={t('furtherFindings')}>
      {findings.slice(1).map(({ tone, words, remedy }) => (
        <li key={words} className="admin-finding">
          <ToneMark tone={tone} />
          <p>
            {sentence(fromNode(words))} <span className="soft">{fromNode(remedy)}</span>
          </p>
        </li>
      ))}
    </ul>
  );
}

function Nodes({ overview }: { readonly overview: Overview }) {
  const [copy, setCopy] = useState<{ readonly text: string; readonly isDone: boolean }>();
  const copyReport = async () => {
    const text = reportOf(overview);
    setCopy({ text, isDone: await copyText(text) });
  };
  return (
    <section>
      <h3>{t('nodes')}</h3>
      <ul className="admin-nodes" aria-label={t('nodes')}>
        {overview.nodes.map((node) => (
          <li key={node.name}>
            <p>
              <strong>{t('node', { name: node.name })}</strong>{' '}
              <span data-tone={NODE_TONES[node.state]}>{t(`state.${node.state}`)}</span>
            </p>
            <dl className="small">
              {figuresOf(node, overview).map(([name, value]) => (
                <div key={name}>
                  <dt className="soft">{name}</dt>
                  <dd>{value}</dd>
                </div>
              ))}
            </dl>
          </li>
        ))}
      </ul>
      <div className="admin-actions">
        <Button onClick={copyReport}>{t('copyReport')}</Button>
        <p role="status" className="soft small">
          {copy && (copy.isDone ? t('copied') : t('copyRefused'))}
        </p>
      </div>
      {copy?.isDone === false && (
        <textarea aria-label={t('report')} readOnly rows={8} value={copy.text} />
      )}
    </section>
  );
}
