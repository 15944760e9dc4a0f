// The one note of a conversation. It is below the header, where it comes and goes without moving the messages.

import type { PoolView } from '@rockpool/client-core';
import { useView } from '../../platform/services.ts';
import { isTouchScreen } from '../../ui/touch.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { isMoving, KeepOpenNote } from '../composer/keep-open-note.tsx';
import { isBeingPrepared, type Outbox } from '../composer/outbox.ts';
import type { Slots } from '../feature.ts';
import { Note } from '../notes/note.tsx';
import { firstNote, type PoolNote } from '../notes/ranked-notes.ts';
import { useSlots } from '../slots.ts';
import { poolTraits } from '../traits.ts';
import { historyInWords } from './empty-conversation.tsx';
import { usesMailbox } from './only-here.ts';
import { t } from './texts.ts';
import { useUnheardNote } from './unheard-note.tsx';
import { useOnlyHere } from './use-only-here.ts';

export function NoteOfPool(props: {
  readonly pool: PoolView;
  readonly outbox: Outbox;
  readonly awaitsHistory: boolean;
  /** Without messages, the empty conversation says itself what it waits for. */
  readonly hasMessages: boolean;
}) {
  const { pool, awaitsHistory } = props;
  const unheard = useUnheardNote(pool);
  const notes = [
    useKeepOpenNote(pool, props.outbox),
    useHistoryNote(pool, awaitsHistory && props.hasMessages),
    awaitsHistory || usesMailbox(pool) ? undefined : unheard,
  ];
  return (
    <div className="pool-note" role="status">
      <FirstNote pool={pool} notes={notes} hooks={useSlots().poolNotes} />
    </div>
  );
}

const useNoNote: Slots['poolNotes'][number] = () => undefined;

/** Shows the first of `notes` and of those from the features' hooks. Each hook gets a component, because none may run in a loop. */
function FirstNote(props: {
  readonly pool: PoolView;
  readonly notes: readonly (PoolNote | undefined)[];
  readonly hooks: Slots['poolNotes'];
}) {
  const [useNote = useNoNote, ...hooks] = props.hooks;
  const notes = [...props.notes, useNote(props.pool)];
  if (hooks.length > 0) return <FirstNote pool={props.pool} notes={notes} hooks={hooks} />;
  const note = firstNote(notes);
  return note && <Note topic={note.topic}>{note.content}</Note>;
}

function useKeepOpenNote(pool: PoolView, outbox: Outbox): PoolNote | undefined {
  const { isLasting } = useOnlyHere([pool]);
  if (!isTouchScreen()) return undefined;
  const isPrepared = outbox.items.some(isBeingPrepared);
  if (isPrepared || pool.files.some(isMoving)) {
    return {
      topic: 'filesMove',
      content: <KeepOpenNote reason={isPrepared ? 'prepared' : 'moving'} />,
    };
  }
  return isLasting ? { topic: 'onlyHere', content: <KeepOpenNote reason="onlyHere" /> } : undefined;
}

function useHistoryNote(pool: PoolView, lacksAll: boolean): PoolNote | undefined {
  const { missing } = pool;
  // On a new device, a bar above all panes says what it waits for.
  const isNewDevice = useView().me?.firstSync !== undefined;
  const takesLong = useSettled(missing !== undefined, false);
  if (lacksAll && !isNewDevice && !poolTraits(pool).awaits) {
    return {
      topic: 'historyMissing',
      content: <p className="history-missing soft small">{historyInWords(pool)}</p>,
    };
  }
  if (!takesLong || missing === undefined) return undefined;
  // The number changes all the time, so it is not read out.
  const content = (
    <p className="history-missing soft small" aria-live="off">
      {t('entriesMissing', { count: missing })}
    </p>
  );
  return { topic: 'entriesMissing', content };
}
