// The dialog that asks for the pools to which messages are forwarded, and forwards them.

import { foldText, type Id, type PoolView } from '@rockpool/client-core';
import { type FormEvent, useState } from 'react';
import { rich } from '../../platform/language/rich.ts';
import { useView } from '../../platform/services.ts';
import { t as ofComposer } from '../../shell/composer/texts.ts';
import { type Sender, useSender } from '../../shell/composer/use-outbox.ts';
import { partsOf } from '../../shell/message/albums.ts';
import { beginningOf } from '../../shell/message/quote.tsx';
import { inListOrder } from '../../shell/rail/list-order.ts';
import { type Message, maySend, mayWrite } from '../../shell/rights.ts';
import { Button } from '../../ui/button.tsx';
import { Dialog } from '../../ui/dialog.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { TextField } from '../../ui/field.tsx';
import { PoolAvatar } from '../../ui/pool-avatar.tsx';
import { poolName } from '../../ui/pool-name.ts';
import { useAction } from '../../ui/use-action.ts';
import { listInWords } from '../../ui/words.ts';
import { audiencesOf, forwardTo } from './send-forward.ts';
import { t } from './texts.ts';
import './forward-dialog.css';

/** A list with more pools than this gets a search field. */
const POOLS_UNFILTERED_MAX = 7;

export function ForwardDialog(props: {
  readonly poolId: Id;
  /** The oldest message comes first. */
  readonly messages: readonly Message[];
  /** Called with the sentence that says where the messages were forwarded. */
  readonly onDone: (words: string) => void;
  readonly onClose: () => void;
}) {
  const { poolId, messages } = props;
  const sender = useSender();
  const { busy, error, run } = useAction();
  const hasWhisper = messages.some(({ whisperTo, isInChat }) => whisperTo && !isInChat);
  const targets = useTargets(poolId, hasWhisper);
  const [chosen, setChosen] = useState<readonly Id[]>([]);
  const [isNoneChosen, setNoneChosen] = useState(false);
  // The pools that already have the messages. A retry after a failure must not send to these pools again.
  const [reached, setReached] = useState<readonly Id[]>([]);
  const to = targets.filter(({ id }) => chosen.includes(id));

  async function submit(event: FormEvent) {
    event.preventDefault();
    setNoneChosen(to.length === 0);
    if (busy || to.length === 0) return;
    const open = to.filter((pool) => !reached.includes(pool.id));
    const audiences = await audiencesOf(open, sender);
    if (audiences === undefined) return;
    const entryIds = messages.flatMap(partsOf).map(({ id }) => id);
    const content = { text: messages.map(beginningOf).join(' '), forward: { poolId, entryIds } };
    const onReached = (id: Id) => setReached((before) => [...before, id]);
    if (!(await run(() => forwardTo(audiences, content, sender.outbox, onReached))).ok) return;
    props.onClose();
    const readers = to.map((pool) => {
      const partner = partnerIn(pool, sender);
      return partner ? shownName(partner) : poolName(pool);
    });
    props.onDone(t('done', { pools: listInWords(readers) }));
  }

  const [only] = messages.length === 1 ? messages : [];
  return (
    <Dialog title={t('title', { count: messages.length })} onClose={props.onClose}>
      <form className="forward" onSubmit={submit}>
        {only && (
          <p className="quoted-line soft">
            <span>
              <bdi>{shownName(only.author)}</bdi>:
            </span>{' '}
            <bdi>{beginningOf(only)}</bdi>
          </p>
        )}
        {hasWhisper && <p>{t('whisper')}</p>}
        <Targets {...{ targets, chosen, reached }} onChange={setChosen} />
        {isNoneChosen && to.length === 0 && <p role="alert">{t('chooseOne')}</p>}
        {error !== undefined && <Failure error={error} />}
        <div className="dialog-actions">
          <Button type="submit" variant="primary" busy={busy}>
            {t('forward')}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/**
 * Returns the pools in which the person may write. The order is fixed when the dialog opens, so that no row moves under
 * the finger.
 */
function useTargets(fromId: Id, hasWhisper: boolean): readonly PoolView[] {
  const { pools, ownPool } = useView();
  const [order] = useState(() => inListOrder(pools).map(({ id }) => id));
  const shared = hasWhisper ? [] : order.flatMap((id) => pools.filter((pool) => pool.id === id));
  return [...(ownPool ? [ownPool] : []), ...shared].filter(
    (pool) => pool.id !== fromId && maySend(pool) && mayWrite(pool),
  );
}

function Targets(props: {
  readonly targets: readonly PoolView[];
  readonly chosen: readonly Id[];
  readonly reached: readonly Id[];
  readonly onChange: (chosen: readonly Id[]) => void;
}) {
  const { targets, chosen, reached } = props;
  const { ownPool } = useView();
  const [filter, setFilter] = useState('');
  // The filter never hides a chosen pool, so that nothing is sent to a pool that the person cannot see.
  const shown = targets.filter(
    (pool) => chosen.includes(pool.id) || foldText(poolName(pool)).includes(foldText(filter)),
  );
  const toggle = (id: Id) =>
    props.onChange(chosen.includes(id) ? chosen.filter((it) => it !== id) : [...chosen, id]);
  return (
    <>
      {targets.length > POOLS_UNFILTERED_MAX && (
        <TextField
          label={t('find')}
          type="search"
          value={filter}
          onChange={({ currentTarget }) => setFilter(currentTarget.value)}
        />
      )}
      <fieldset className="forward-targets">
        <legend className="visually-hidden">{t('to')}</legend>
        {shown.map((pool) => (
          <label key={pool.id}>
            <PoolAvatar pool={pool} isOwn={pool.id === ownPool?.id} />
            <bdi>
              {poolName(pool)}
              <WhisperLine pool={pool} />
            </bdi>
            <input
              type="checkbox"
              checked={chosen.includes(pool.id)}
              disabled={reached.includes(pool.id)}
              onChange={() => toggle(pool.id)}
            />
          </label>
        ))}
        {shown.length === 0 && <p className="soft">{t('noPools')}</p>}
      </fieldset>
    </>
  );
}

function partnerIn(pool: PoolView, { draftOf }: Sender) {
  const { whisperTo } = draftOf(pool.id);
  return pool.members.find(({ userId }) => userId === whisperTo);
}

/** If the composer of a pool is set to whisper, a message forwarded there is whispered too. This line says to whom. */
function WhisperLine({ pool }: { readonly pool: PoolView }) {
  const sender = useSender();
  const member = partnerIn(pool, sender);
  return (
    sender.draftOf(pool.id).whisperTo && (
      <small className="forward-whisper">
        {member
          ? rich(ofComposer, 'whisper.to', { name: shownName(member) })
          : ofComposer('whisper.gone')}
      </small>
    )
  );
}
