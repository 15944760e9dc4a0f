// A poll in the conversation. Choosing an answer does not vote yet, because the arrow keys choose each one that they pass.

import type { Id, TextEntry } from '@rockpool/client-core';
import { useId, useRef, useState } from 'react';
import { useServices } from '../../platform/services.ts';
import type { MessageBodyProps } from '../../shell/feature.ts';
import { useMessageContext } from '../../shell/message/message-context.ts';
import { Button } from '../../ui/button.tsx';
import { distinctName } from '../../ui/distinct-name.ts';
import { Failure } from '../../ui/failure.tsx';
import { useAction } from '../../ui/use-action.ts';
import { listInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

type Poll = NonNullable<TextEntry['poll']>;

const NAMES_SHOWN = 4;

export function PollCard({ entry, tabIndex, mark }: MessageBodyProps) {
  const poll = entry.kind === 'text' ? entry.poll : undefined;
  return (
    poll && (
      <>
        <Voting entryId={entry.id} poll={poll} tabIndex={tabIndex} />
        {mark}
      </>
    )
  );
}

function Voting(props: { readonly entryId: Id; readonly poll: Poll; readonly tabIndex: number }) {
  const { poll, tabIndex } = props;
  const { rockpool } = useServices();
  const { poolId } = useMessageContext();
  const { busy, error, run } = useAction();
  const id = useId();
  const submit = useRef<HTMLDivElement>(null);
  const [unsent, setUnsent] = useState<readonly number[]>();
  const [status, setStatus] = useState<'chooseFirst' | 'counted' | 'takenBack'>();
  const [showsAll, setShowsAll] = useState(false);
  const voted = poll.options.flatMap(({ isMine }, place) => (isMine ? place : []));
  const chosen = poll.isClosed ? voted : (unsent ?? voted);
  const choose = (place: number, isOn: boolean) => {
    const others = poll.isMultiple ? chosen.filter((it) => it !== place) : [];
    setUnsent(isOn ? [...others, place].sort((a, b) => a - b) : others);
    setStatus(undefined);
  };
  const vote = async (places: readonly number[]) => {
    // The button that takes a vote back goes away.
    if (places.length === 0) submit.current?.querySelector('button')?.focus();
    if (places.length + voted.length === 0) return setStatus('chooseFirst');
    if (!(await run(() => rockpool.vote(poolId, props.entryId, places))).ok) return;
    setUnsent(undefined);
    setStatus(places.length === 0 ? 'takenBack' : 'counted');
  };
  const rule = poll.isClosed ? 'closed' : poll.isMultiple ? 'chooseSeveral' : 'chooseOne';
  return (
    <form
      className="poll"
      onSubmit={(event) => {
        event.preventDefault();
        void vote(chosen);
      }}
    >
      <fieldset
        role={poll.isMultiple ? 'group' : 'radiogroup'}
        aria-describedby={id}
        disabled={poll.isClosed}
      >
        <legend dir="auto">{poll.question}</legend>
        <p id={id} className="soft small">
          {t(rule)} · {t('voters', { count: poll.voterCount })}
        </p>
        {[...poll.options.keys()].map((place) => (
          <Option
            key={place}
            {...{ poll, place, tabIndex, showsAll, choose }}
            group={id}
            isChosen={chosen.includes(place)}
          />
        ))}
      </fieldset>
      {poll.editedText !== undefined && (
        <p className="poll-edited" dir="auto">
          <span className="soft small">{t('edited')}</span> {poll.editedText}
        </p>
      )}
      <div className="poll-actions small" ref={submit}>
        {!poll.isClosed && (
          <Button type="submit" look={unsent ? 'primary' : 'plain'} tabIndex={tabIndex} busy={busy}>
            {t(voted.length > 0 ? 'change' : 'vote')}
          </Button>
        )}
        {!poll.isClosed && voted.length > 0 && (
          <Button look="quiet" tabIndex={tabIndex} busy={busy} onClick={() => vote([])}>
            {t('takeBack')}
          </Button>
        )}
        {poll.options.some(({ voters }) => voters.length > NAMES_SHOWN) && (
          <Button
            look="quiet"
            tabIndex={tabIndex}
            aria-expanded={showsAll}
            onClick={() => setShowsAll(!showsAll)}
          >
            {t('showVoters')}
          </Button>
        )}
        <span className="soft" aria-live="polite">
          {status && !poll.isClosed && t(`status.${status}`)}
        </span>
      </div>
      {error !== undefined && <Failure error={error} />}
    </form>
  );
}

function Option(props: {
  readonly poll: Poll;
  readonly place: number;
  /** The name that all answers of this poll share. */
  readonly group: string;
  readonly tabIndex: number;
  readonly isChosen: boolean;
  readonly showsAll: boolean;
  readonly choose: (place: number, isOn: boolean) => void;
}) {
  const { poll, place } = props;
  const { members } = useMessageContext();
  const id = useId();
  const { text = '', voters = [] } = poll.options[place] ?? {};
  const named =
    props.showsAll || voters.length <= NAMES_SHOWN ? voters : voters.slice(0, NAMES_SHOWN - 1);
  const names = named.map((voter) => distinctName(voter, members));
  if (named.length < voters.length)
    names.push(t('moreVoters', { count: voters.length - named.length }));
  return (
    <label className="poll-option">
      <input
        type={poll.isMultiple ? 'checkbox' : 'radio'}
        name={props.group}
        checked={props.isChosen}
        tabIndex={props.tabIndex}
        aria-labelledby={`${id}-text`}
        aria-describedby={`${id}-votes ${id}-names`}
        onChange={({ target }) => props.choose(place, target.checked)}
      />
      <bdi id={`${id}-text`}>{text}</bdi>
      <span id={`${id}-votes`} className="soft small">
        {t('votes', { count: voters.length })}
      </span>
      <span className="poll-share" aria-hidden="true">
        <span style={{ width: `${(100 * voters.length) / Math.max(1, poll.voterCount)}%` }} />
      </span>
      <span id={`${id}-names`} className="poll-names soft small">
        {listInWords(names)}
      </span>
    </label>
  );
}
