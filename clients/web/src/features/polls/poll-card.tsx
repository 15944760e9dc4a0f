// Shows a poll in the conversation. A tap on an answer votes for it, and a second tap withdraws the vote. All answers
// are checkboxes, because with radio buttons the arrow keys would vote for each answer that they pass.

import type { ActionResult, TextEntry } from '@rockpool/client-core';
import { type ReactNode, useId, useRef, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import type { MessageBodyProps } from '../../shell/feature.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { Button } from '../../ui/button.tsx';
import { shownName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { DOUBLE_TAP_MS } from '../../ui/second-tap.ts';
import { useAction } from '../../ui/use-action.ts';
import { listInWords } from '../../ui/words.ts';
import type { PollData } from './stored-poll.tsx';
import { t } from './texts.ts';

type Poll = NonNullable<TextEntry['poll']>;

const NAMES_SHOWN = 4;

function describeOption(poll: Poll, place: number, showsAll: boolean) {
  const { text = '', isMine = false, voters = [] } = poll.options[place] ?? {};
  const named =
    showsAll || voters.length <= NAMES_SHOWN ? voters : voters.slice(0, NAMES_SHOWN - 1);
  const names = named.map((voter) => shownName(voter));
  if (named.length < voters.length)
    names.push(t('moreVoters', { count: voters.length - named.length }));
  return {
    text,
    isMine,
    votes: t('votes', { count: voters.length }),
    share: `${(100 * voters.length) / Math.max(1, poll.voterCount)}%`,
    names: listInWords(names),
  };
}

/** Returns the texts and figures that a poll's card shows. */
export function describePoll(poll: Poll, showsAll = false): PollData {
  const { question, isMultiple, isClosed, options, voterCount } = poll;
  const rule = isClosed ? 'closed' : isMultiple ? 'chooseSeveral' : 'chooseOne';
  return {
    question,
    about: `${t(rule)} · ${t('voters', { count: voterCount })}`,
    isMultiple,
    options: options.map((_, place) => describeOption(poll, place, showsAll)),
    hasButton: options.some(({ voters }) => voters.length > NAMES_SHOWN),
  };
}

export function PollCard({ entry, tabIndex, mark }: MessageBodyProps) {
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const vote = (places: readonly number[]) => rockpool.vote(poolId, entry.id, places);
  const poll = entry.kind === 'text' ? entry.poll : undefined;
  return (
    poll && (
      <>
        <Voting {...{ poll, vote, tabIndex }} />
        {mark}
      </>
    )
  );
}

export function Voting(props: {
  readonly poll: Poll;
  readonly vote: (places: readonly number[]) => Promise<ActionResult>;
  readonly tabIndex: number;
  /** Replaces the line below the question. */
  readonly about?: ReactNode;
}) {
  const { poll, tabIndex } = props;
  const { error, run } = useAction();
  const id = useId();
  // The vote is shown before the engine confirms it. A quick tap on another answer changes this pending vote.
  const [unsent, setUnsent] = useState<readonly number[]>();
  const [showsAll, setShowsAll] = useState(false);
  const voted = poll.options.flatMap(({ isMine }, place) => (isMine ? place : []));
  if (unsent !== undefined && (poll.isClosed || unsent.join() === voted.join()))
    setUnsent(undefined);
  const chosen = unsent ?? voted;
  const last = useRef({ place: -1, timeMs: 0 });
  const choose = async (place: number, isOn: boolean, timeMs: number) => {
    // The second tap of a double tap is ignored, because it would undo the first.
    if (place === last.current.place && timeMs - last.current.timeMs <= DOUBLE_TAP_MS) return;
    last.current = { place, timeMs };
    const others = poll.isMultiple ? chosen.filter((it) => it !== place) : [];
    const places = isOn ? [...others, place].sort((a, b) => a - b) : others;
    setUnsent(places);
    if (!(await run(() => props.vote(places))).ok) setUnsent(undefined);
  };
  const { about, options, hasButton } = describePoll(poll, showsAll);
  return (
    <div className="poll" data-multiple={poll.isMultiple}>
      <fieldset aria-describedby={id} disabled={poll.isClosed}>
        <legend dir="auto">{poll.question}</legend>
        <p id={id} className={props.about ? undefined : 'soft small'}>
          {props.about ?? about}
        </p>
        {[...options.entries()].map(([place, option]) => (
          <Option
            key={place}
            {...{ option, place, tabIndex, choose }}
            isChosen={chosen.includes(place)}
          />
        ))}
      </fieldset>
      {poll.editedText !== undefined && (
        <p className="poll-edited" dir="auto">
          <span className="soft small">{t('edited')}</span> {poll.editedText}
        </p>
      )}
      {hasButton && (
        <Button
          variant="quiet"
          tabIndex={tabIndex}
          aria-expanded={showsAll}
          onClick={() => setShowsAll(!showsAll)}
        >
          {t('showVoters')}
        </Button>
      )}
      {error !== undefined && <Failure error={error} />}
    </div>
  );
}

function Option(props: {
  readonly option: PollData['options'][number];
  readonly place: number;
  readonly tabIndex: number;
  readonly isChosen: boolean;
  readonly choose: (place: number, isOn: boolean, timeMs: number) => void;
}) {
  const { text, votes, share, names } = props.option;
  const id = useId();
  return (
    <label className="poll-option">
      <input
        type="checkbox"
        checked={props.isChosen}
        tabIndex={props.tabIndex}
        aria-labelledby={`${id}-text`}
        aria-describedby={`${id}-votes ${id}-names`}
        onChange={({ target, timeStamp }) => props.choose(props.place, target.checked, timeStamp)}
      />
      <bdi id={`${id}-text`}>{text}</bdi>
      <span id={`${id}-votes`} className="soft small">
        {votes}
      </span>
      <span className="poll-share" aria-hidden="true">
        <span style={{ width: share }} />
      </span>
      <span id={`${id}-names`} className="poll-names soft small">
        {names}
      </span>
    </label>
  );
}
