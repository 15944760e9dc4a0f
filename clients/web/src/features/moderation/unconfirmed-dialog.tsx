// The dialog that asks whether to keep the unconfirmed messages of a removed member or device: those that others had
// received, but the remover had not.

import type {
  PoolRules,
  PoolView,
  UnconfirmedMessage,
  UnconfirmedQuestion,
} from '@rockpool/client-core';
import english from '../../../messages/en/unconfirmed.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { dateInWords, dayInWords, listInWords, timeInWords } from '../../ui/words.ts';
import './unconfirmed-dialog.css';

const t = texts('unconfirmed', english);

/** If several such decisions are pending, only the first is shown. */
export function UnconfirmedDialog(props: {
  readonly pool: PoolView;
  readonly onClose: () => void;
}) {
  const { pool, onClose } = props;
  const [question] = pool.unconfirmed ?? [];
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const decide = async (keeps: boolean) => {
    const decided = await run(() => rockpool.decideUnconfirmed(pool.id, question?.id ?? '', keeps));
    if (decided.ok) onClose();
  };
  return (
    <Dialog title={t('title')} onClose={onClose}>
      {question === undefined ? (
        <p>{t('none')}</p>
      ) : (
        <>
          <Question question={question} />
          <p className="soft small">{t('effect')}</p>
          {error !== undefined && <Failure error={error} />}
          <div className="dialog-actions">
            <Button variant="danger" busy={busy} onClick={() => decide(false)}>
              {t('discard')}
            </Button>
            <Button
              variant={question.isOfLostDevice ? undefined : 'primary'}
              busy={busy}
              onClick={() => decide(true)}
            >
              {t('keep')}
            </Button>
          </div>
        </>
      )}
    </Dialog>
  );
}

function Question({ question }: { readonly question: UnconfirmedQuestion }) {
  const { person, isOfLostDevice, witnesses, messages, more, rules, hasMailbox, poolName } =
    question;
  const { me } = useView();
  const others = witnesses.filter(({ userId }) => userId !== me?.userId).map(({ name }) => name);
  const lost = person.userId === me?.userId ? 'lead.device' : 'lead.theirDevice';
  return (
    <>
      <p data-first tabIndex={-1}>
        {t(isOfLostDevice ? lost : 'lead.member', { name: shownName(person) })}{' '}
        {others.length === 0
          ? t(witnesses.length === 0 ? 'witness.mailbox' : 'witness.self')
          : t('witness.others', { names: listInWords(others) })}
      </p>
      {messages.length + more > 0 && (
        <ul className="unconfirmed-messages" aria-label={t('list')}>
          {messages.map((message) => (
            <li key={`${message.timeMs} ${message.writtenMs} ${message.text}`}>
              <time className="soft small" dateTime={new Date(message.timeMs).toISOString()}>
                {dayInWords(message.timeMs, Date.now())} · {timeInWords(message.timeMs)}
              </time>
              <bdi>{messageInWords(message)}</bdi>
            </li>
          ))}
          {more > 0 && <li className="soft small">{t('more', { count: more })}</li>}
        </ul>
      )}
      {poolName !== undefined && <p>{t('poolName', { name: poolName })}</p>}
      {(rules !== undefined || hasMailbox !== undefined) && (
        <Caution>{rulesInWords(rules ?? {}, hasMailbox)}</Caution>
      )}
    </>
  );
}

function rulesInWords(
  { keptDays, history, ...others }: Partial<PoolRules>,
  hasMailbox?: boolean,
): string {
  const sentences = [
    keptDays === 0 && t('rules.lifted'),
    keptDays && t('rules.limit', { count: keptDays }),
    history && t(history === 'all' ? 'rules.opened' : 'rules.hidden'),
    hasMailbox !== undefined && t(hasMailbox ? 'rules.mailboxOn' : 'rules.mailboxOff'),
    Object.keys(others).length > 0 && t('rules.others'),
  ];
  return sentences.filter(Boolean).join(' ');
}

function messageInWords({ kind, text, writtenMs = 0 }: UnconfirmedMessage): string {
  if (kind === 'text') return text;
  if (kind === 'deletion')
    return t('deletion', { name: text, date: dateInWords(writtenMs, 'shortDayAndTime') });
  return kind === 'edit' ? t('edit', { text }) : t('file', { name: text });
}
