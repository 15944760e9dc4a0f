// Adds polls to messages and events.

import { countInWords } from '@rockpool/client-core/for-commands';
import type { MessageEvents } from '../../agent/message-events.ts';
import type { Poll } from './api.ts';

/** The list of voters is truncated, because a message must fit into a frame of the control socket however large its pool is. */
const VOTERS_MAX = 40;

export const events: MessageEvents = {
  fieldsOf({ poll }, named) {
    if (poll === undefined) return {};
    const { question, isMultiple, isClosed, voterCount, editedText } = poll;
    const options = poll.options.map(({ text, voters, isMine }) => {
      return { text, votes: voters.length, voters: voters.slice(0, VOTERS_MAX).map(named), isMine };
    });
    const edited = editedText === undefined ? {} : { editedText };
    return { poll: { question, options, isMultiple, isClosed, voterCount, ...edited } };
  },

  changeOf(before, now) {
    // Only the voters' ids are compared, because the view also changes when a voter is renamed, and a rename is not a
    // poll event.
    const stateOf = ({ poll }: typeof now) =>
      JSON.stringify([
        poll?.isClosed,
        poll?.options.map(({ voters }) => voters.map((it) => it.userId)),
      ]);
    return now.poll !== undefined && stateOf(before) !== stateOf(now) ? 'poll' : undefined;
  },

  inWords({ poll }) {
    if (poll === undefined) return undefined;
    const options = poll.options.map(({ text, votes }, at) => `${at + 1}. ${text} (${votes})`);
    const edited = poll.editedText === undefined ? [] : `Edited to: ${poll.editedText}`;
    return {
      mark: stateInWords(poll),
      text: [poll.question, ...options].concat(edited).join('\n'),
    };
  },
};

/** Returns a text such as `closed poll, 3 have voted`. */
export function stateInWords({ isClosed, isMultiple, voterCount }: Poll): string {
  const voted = voterCount === 0 ? 'no votes' : `${countInWords(voterCount, 'has', 'have')} voted`;
  return `${isClosed ? 'closed ' : ''}poll${isMultiple ? ' with several answers' : ''}, ${voted}`;
}
