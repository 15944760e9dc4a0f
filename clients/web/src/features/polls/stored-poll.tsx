// Draws a read-only poll in the snapshot of the screen that is shown until the engine runs. The layout matches that of
// `PollCard`, which replaces it.

import './polls.css';

export interface PollData {
  readonly question: string;
  readonly about: string;
  readonly isMultiple: boolean;
  readonly options: readonly {
    readonly text: string;
    readonly isMine: boolean;
    readonly votes: string;
    readonly share: string;
    readonly names: string;
  }[];
  /** True if the card has a button that shows all voters. */
  readonly hasButton: boolean;
}

export function StoredPoll({ poll }: { readonly poll: PollData }) {
  return (
    <div className="poll" data-multiple={poll.isMultiple}>
      <fieldset disabled>
        <legend dir="auto">{poll.question}</legend>
        <p className="soft small">{poll.about}</p>
        {[...poll.options.entries()].map(([key, { text, isMine, votes, share, names }]) => (
          <label key={key} className="poll-option">
            <input type="checkbox" defaultChecked={isMine} />
            <bdi>{text}</bdi>
            <span className="soft small">{votes}</span>
            <span className="poll-share">
              <span style={{ width: share }} />
            </span>
            <span className="poll-names soft small">{names}</span>
          </label>
        ))}
      </fieldset>
      {poll.hasButton && <span className="button button-quiet">{'\u00a0'}</span>}
    </div>
  );
}
