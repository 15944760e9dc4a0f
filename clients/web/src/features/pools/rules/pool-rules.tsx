// Shows and edits the rules that owners set for a pool: who may write, whether newcomers see earlier messages, how long
// messages are kept, and how many owners must confirm an important message.

import {
  CONFIRMATIONS_MAX,
  DEFAULT_RULES,
  type PoolRules,
  type PoolView,
} from '@rockpool/client-core';
import { losesDates } from '@rockpool/client-core/events';
import english from '../../../../messages/en/rules.json' with { type: 'json' };
import { texts } from '../../../platform/language/texts.ts';
import { useServices } from '../../../platform/services.ts';
import { Failure } from '../../../ui/failure.tsx';
import { lacksHistory } from '../../../ui/lacks-history.ts';
import { SelectField } from '../../../ui/select-field.tsx';
import { useAction } from '../../../ui/use-action.ts';
import { listInWords } from '../../../ui/words.ts';
import { RetentionField, retentionInWords } from './kept-field.tsx';

const t = texts('rules', english);

const WRITERS = ['everybody', 'owners'] as const;
const HISTORIES = ['all', 'sinceJoining'] as const;

/** The fields with which owners change the rules. */
export function RuleFields({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { error, run } = useAction();
  const rules = pool.rules ?? DEFAULT_RULES;
  const change = (changes: Partial<PoolRules>) => run(() => rockpool.setRules(pool.id, changes));
  return (
    <>
      <SelectField
        label={t('writers')}
        {...(rules.writers === 'owners' && { hint: t('writersHint') })}
        value={rules.writers}
        options={WRITERS.map((value) => ({ value, text: t(`writers.${value}`) }))}
        onChoose={(writers) => change({ writers })}
      />
      {(pool.chat === undefined || rules.history !== 'all') && (
        <SelectField
          label={t('history')}
          hint={t('historyHint')}
          value={rules.history}
          options={HISTORIES.map((value) => ({ value, text: t(`history.${value}`) }))}
          onChoose={(history) => change({ history })}
        />
      )}
      {error !== undefined && <Failure error={error} />}
      <RetentionField
        where="pool"
        days={rules.keptDays}
        lossAt={(keptDays) => lostEventsInWords(pool, keptDays)}
        onChange={(keptDays) => rockpool.setRules(pool.id, { keptDays })}
      />
    </>
  );
}

function lostEventsInWords({ events = [] }: PoolView, keptDays: number): string | undefined {
  const titles = events.flatMap(({ event, timeMs }) =>
    event && !event.isCancelled && losesDates(event, timeMs, keptDays, Date.now())
      ? event.plan.title
      : [],
  );
  return titles.length > 0 ? t('pool.losesDates', { titles: listInWords(titles) }) : undefined;
}

export function ImportanceField({ pool }: { readonly pool: PoolView }) {
  const { rockpool } = useServices();
  const { error, run } = useAction();
  const rules = pool.rules ?? DEFAULT_RULES;
  const owners = pool.members.filter(({ role }) => role === 'owner').length;
  const most = Math.max(rules.confirmations, Math.min(owners, CONFIRMATIONS_MAX));
  return (
    <>
      {' '}
      <SelectField
        label={t('confirmations')}
        hint={t('confirmationsHint', { count: owners })}
        value={rules.confirmations}
        options={Array.from({ length: most }, (_, at) => ({
          value: at + 1,
          text: t('owners', { count: at + 1 }),
        }))}
        onChoose={(confirmations) => run(() => rockpool.setRules(pool.id, { confirmations }))}
      />
      {error !== undefined && <Failure error={error} />}
    </>
  );
}

/** The read-only list of the rules, for members who are not owners. */
export function RuleList({ pool }: { readonly pool: PoolView }) {
  if (pool.rules === undefined && lacksHistory(pool)) return <p>{t('notHereYet')}</p>;
  const rules = pool.rules ?? DEFAULT_RULES;
  const rows = [
    [t('writers'), t(`writers.${rules.writers}`)],
    [t('history'), t(`history.${rules.history}`)],
    [t('confirmations'), t('owners', { count: rules.confirmations })],
    [t('pool.kept'), retentionInWords(rules.keptDays)],
  ];
  return (
    <>
      <dl className="rule-list">
        {rows.map(([name, value]) => (
          <div key={name}>
            <dt className="soft small">{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <p className="soft small">{t('byOwners')}</p>
    </>
  );
}
