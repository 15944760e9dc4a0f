// The setting for what the server stores of a pool: nothing, undelivered messages, or the whole history.

import { useRef, useState } from 'react';
import english from '../../../messages/en/mailbox-settings.json' with { type: 'json' };
import { texts } from '../../platform/language/texts.ts';
import { useServices, useView } from '../../platform/services.ts';
import type { PoolProps } from '../../shell/feature.ts';
import { Button } from '../../ui/button.tsx';
import { Caution } from '../../ui/caution.tsx';
import { Failure } from '../../ui/failure.tsx';
import { SelectField } from '../../ui/select-field.tsx';
import { useAction } from '../../ui/use-action.ts';
import { bytesInWords } from '../../ui/words.ts';
import { BackupState } from '../backup/backup-state.tsx';
import {
  emptiedBy,
  retentionChoices,
  retentionOf,
  type ServerRetention,
  setKept,
} from './kept-on-server.ts';
import { declined, whomToAsk } from './offer.ts';

const t = texts('mailbox-settings', english);

/** Owners get a choice, and other members get a description. Nothing is rendered if there is nothing to choose. */
export function ServerSection({ pool }: PoolProps) {
  const { me, ownPool } = useView();
  const now = retentionOf(pool);
  const isOwn = pool.id === ownPool?.id;
  if (now === 'nothing' && me?.mailbox === undefined) return null;
  const size = me?.mailbox && bytesInWords(me.mailbox.fileBytesMax);
  const limit =
    size && pool.mailbox?.isOn && t(now === 'history' ? 'limit.history' : 'limit', { size });
  return (
    <section>
      <h3>{t('kept')}</h3>
      <div className="details-always-on server-keeps">
        {pool.role === 'owner' ? (
          <RetentionEditor
            key={pool.id}
            pool={pool}
            choices={retentionChoices(me?.mailbox, now, isOwn)}
          />
        ) : (
          <p className="small">
            <strong>{t(`kept.${now}`)}</strong>
            <br />
            {t(`meaning.${now}`)} {!pool.mailbox?.isOn && whomToAsk(pool)}
          </p>
        )}
        {limit && <p className="soft small">{limit}</p>}
        {now === 'history' && <BackupState pool={pool} />}
      </div>
    </section>
  );
}

export function ServerField(props: {
  readonly value: ServerRetention;
  readonly choices: readonly ServerRetention[];
  readonly onChoose: (kept: ServerRetention) => unknown;
}) {
  return (
    <SelectField
      label={t('kept')}
      hint={t(`meaning.${props.value}`)}
      value={props.value}
      options={props.choices.map((value) => ({ value, text: t(`kept.${value}`) }))}
      onChoose={props.onChoose}
    />
  );
}

/** A choice that deletes data must be confirmed, because a select also chooses each option that the arrow keys pass. */
function RetentionEditor({
  pool,
  choices,
}: PoolProps & { readonly choices: readonly ServerRetention[] }) {
  const { rockpool } = useServices();
  const { busy, error, run } = useAction();
  const [less, setLess] = useState<ServerRetention>();
  const frame = useRef<HTMLDivElement>(null);
  const now = retentionOf(pool);
  const emptied = emptiedBy(now, less ?? now);
  const endQuestion = () => {
    setLess(undefined);
    frame.current?.querySelector('select')?.focus();
  };
  const choose = (next: ServerRetention) => {
    const deletes = emptiedBy(now, next).length > 0;
    setLess(deletes ? next : undefined);
    return deletes || next === now ? undefined : run(() => setKept(rockpool, pool, next));
  };
  const confirm = async (next: ServerRetention) => {
    const set = await run(() => setKept(rockpool, pool, next));
    if (set.ok && emptied.includes('mailbox')) declined(pool.id).set(true);
    endQuestion();
  };
  return (
    <div className="dialog-form" ref={frame}>
      <ServerField value={less ?? now} choices={choices} onChoose={choose} />
      {less !== undefined && emptied.length > 0 && (
        <div role="alert" className="dialog-form" ref={reveal}>
          <Caution>{emptied.map((box) => t(`deletes.${box}`)).join(' ')}</Caution>
          <div className="dialog-actions">
            <Button onClick={endQuestion}>{t('cancel')}</Button>
            <Button variant="danger" busy={busy} onClick={() => confirm(less)}>
              {t('turnOff')}
            </Button>
          </div>
        </div>
      )}
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}

function reveal(question: HTMLElement | null): void {
  question?.scrollIntoView({ block: 'nearest' });
}
