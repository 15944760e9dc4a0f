// Decides who receives what the person sends. Every way of sending goes through this module, because the outbox accepts
// nothing without an audience.

import type { Id, MemberView, PoolView } from '@rockpool/client-core';
import { Observable } from '../../ui/observable.ts';
import { whisperPartners } from '../rights.ts';
import type { Audience } from './audience.ts';
import type { Draft } from './draft.ts';
import { unansweredWhisper } from './unanswered-whisper.ts';

/**
 * Where a message comes from. `field`: the message field, whose reply target applies. `apart`: elsewhere, as with a
 * forward. `public`: elsewhere, and it cannot be whispered, as with a poll.
 */
export type Way = 'field' | 'apart' | 'public';

/** A recent whisper to the person, to which their next message may be meant as a reply. */
export interface RecentWhisper {
  readonly id: Id;
  readonly author: MemberView;
}

export type AudienceQuestion = { cancel(): void; readonly pool: PoolView } & (
  | { readonly kind: 'refused'; stopWhispering(): void }
  | {
      readonly kind: 'unanswered';
      readonly author: MemberView;
      readonly way: Way;
      sendToAll(): void;
      /** Switches to whispering to the author. Nothing is sent, so that the person sees the new audience first. */
      readonly whisperBack: (() => void) | undefined;
    }
);

export const audienceQuestion = new Observable<AudienceQuestion | undefined>(undefined);
/** The received whispers that cause no further warning, because the person has chosen to write to everybody anyway. */
export const dismissedWhispers = new Observable<readonly Id[]>([]);

export function dismissWhisperWarning({ id }: RecentWhisper): void {
  dismissedWhispers.set([...dismissedWhispers.get(), id]);
}

/** Returns the recent whisper, if any, that the person might be about to answer in front of everybody by mistake. */
export function openWhisper(pool: PoolView, draft: Draft, way: Way): RecentWhisper | undefined {
  // A person who is whispering, or replying to a message of the pool, has already chosen the audience.
  if (draft.whisperTo !== undefined || (way === 'field' && draft.replyTo)) return undefined;
  const whisper = unansweredWhisper(pool);
  if (whisper === undefined || dismissedWhispers.get().includes(whisper.id)) return undefined;
  const author = whisperPartners(pool).find(({ userId }) => userId === whisper.author.userId);
  return author && { id: whisper.id, author };
}

interface Sending {
  readonly pool: PoolView;
  readonly draft: Draft;
  readonly way: Way;
}

function audienceOf({ pool, draft, way }: Sending): Audience {
  const replyTo = way === 'field' ? draft.replyTo : undefined;
  return { poolId: pool.id, whisperTo: draft.whisperTo, replyTo };
}

/**
 * Changes the audience for a message that does not come from the message field. All drafts stay as they are, and so
 * does an unfinished edit.
 */
function switchTo(draft: Draft, whisperTo: Id | undefined): void {
  const { edit, open, setEdit } = draft.to(whisperTo);
  open();
  setEdit(edit);
}

/** Returns the audience, or undefined if the person must be asked first. */
export function audienceWithoutQuestion(sending: Sending): Audience | undefined {
  const { pool, draft, way } = sending;
  const isRefused = way === 'public' && draft.whisperTo !== undefined;
  return isRefused || openWhisper(pool, draft, way) ? undefined : audienceOf(sending);
}

/**
 * Calls `send` immediately if the audience is clear, or after the person has confirmed it. Calls `onCancel` if the
 * person cancels or changes the audience instead.
 */
export function withAudience(sending: Sending, send: (to: Audience) => void, onCancel = () => {}) {
  const to = audienceWithoutQuestion(sending);
  if (to !== undefined) return send(to);
  const { pool, draft, way } = sending;
  const whisper = openWhisper(pool, draft, way);
  /** Only the first answer counts. */
  const answer = (run: () => void) => () => {
    if (audienceQuestion.get()?.cancel !== cancel) return;
    audienceQuestion.set(undefined);
    run();
  };
  const cancel: () => void = answer(onCancel);
  const changeDraft = (change: () => void) =>
    answer(() => {
      change();
      onCancel();
    });
  audienceQuestion.get()?.cancel();
  if (whisper === undefined) {
    const stopWhispering = changeDraft(() => switchTo(draft, undefined));
    return audienceQuestion.set({ kind: 'refused', pool, cancel, stopWhispering });
  }
  const { author } = whisper;
  // The content of the message field moves into the whisper only if the message being sent comes from that field.
  const whisperBack = () =>
    way === 'field' ? draft.to(undefined).whisper(author.userId) : switchTo(draft, author.userId);
  audienceQuestion.set({
    ...{ kind: 'unanswered', pool, author, way, cancel },
    sendToAll: answer(() => {
      dismissWhisperWarning(whisper);
      send(audienceOf(sending));
    }),
    whisperBack: way === 'public' ? undefined : changeDraft(whisperBack),
  });
}
