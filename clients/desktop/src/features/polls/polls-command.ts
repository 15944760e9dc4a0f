// Implements `rockpool polls`, which creates a poll, votes, closes a poll, and shows the result.

import { command, UsageError } from '@rockpool/cli';
import { act } from '../../agent/act.ts';
import { AGENT } from '../../agent/agent-requests.ts';
import type { Message } from '../../agent/pool-events.ts';
import { nameOf } from '../../cli/event-words.ts';
import { textTable } from '../../cli/text-table.ts';
import { AGENT_OPTIONS, EXIT_CODES, sourceOf, withAgent } from '../../cli/with-agent.ts';
import { ReportedError } from '../../platform/failure.ts';
import { jsonLine, plainLine, plainName } from '../../platform/plain-text.ts';
import type { Poll } from './api.ts';
import { stateInWords } from './events.ts';

export const pollsCommand = command({
  name: 'polls',
  summary: 'asks the members of a pool a question, votes, and shows the result',
  forms: [
    'ask QUESTION OPTION… --to [--multiple]',
    'vote ID [NUMBER…] [--to]',
    'close|show ID [--to]',
  ],
  terms: {
    ask: 'starts a poll with 2 to 12 options; quote the question and each option',
    vote: 'replaces your vote by the options with these numbers; without one, takes it back',
    close: 'ends the voting for good; for the person who has asked, and for owners',
    show: 'prints who has chosen what',
    ID: 'the id of a poll, as rockpool messages prints it',
  },
  options: {
    to: {
      value: 'POOL',
      help: 'the pool to ask; for the others, look for the poll only in this pool',
    },
    multiple: { help: 'each person may choose several options' },
    ...AGENT_OPTIONS,
  },
  notes: EXIT_CODES,
  run(context) {
    const { options, terminal } = context;
    const [action, first = '', ...rest] = context.action('');
    if (action === 'ask' && options.to === undefined) throw new UsageError('--to POOL is missing');
    const choices = action === 'vote' ? rest.map(readChoice) : [];
    return withAgent(context, options, async ({ agent }) => {
      const { pool } = await sourceOf(agent, options.to);
      const poll = { question: first, options: rest, isMultiple: options.multiple === true };
      const id =
        action === 'ask' ? (await act(agent, 'createPoll', pool ?? '', poll)).entry : first;
      const { pool: found, entry } = await agent.request(AGENT.message, { message: id, pool });
      if (action === 'vote') await act(agent, 'vote', found.id, entry, choices);
      if (action === 'close') await act(agent, 'closePoll', found.id, entry);
      const message = await agent.request(AGENT.message, { message: entry, pool: found.id });
      if (message.poll === undefined) {
        const { CLIENT_ERRORS } = await import('@rockpool/client-core');
        throw new ReportedError({ code: 'POLL_UNKNOWN', ...CLIENT_ERRORS.POLL_UNKNOWN });
      }
      terminal.out(
        options.json
          ? jsonLine({ ...message, event: 'poll' })
          : resultInWords(message, message.poll),
      );
    });
  },
});

/** People number the options from 1, and the engine numbers the options from 0. */
function readChoice(typed: string): number {
  if (/^[1-9]\d{0,2}$/.test(typed)) return Number(typed) - 1;
  throw new UsageError('rockpool polls vote takes the numbers of options, from 1');
}

function resultInWords({ shortId, pool, from }: Message, poll: Poll): string {
  const rows = poll.options.map(({ text, votes, voters, isMine }, at) => {
    const more = votes > voters.length ? ` and ${votes - voters.length} more` : '';
    const names = voters.map(nameOf).join(', ');
    return [`${at + 1}${isMine ? ' *' : ''}`, text, String(votes), names + more];
  });
  const head = `${shortId}  ${plainName(pool.name)}  [${stateInWords(poll)}] ${nameOf(from)}: ${poll.question}`;
  const edited = poll.editedText === undefined ? [] : plainLine(`Edited to: ${poll.editedText}`);
  return [plainLine(head), textTable(['', 'option', 'votes', 'by'], rows)]
    .concat(edited)
    .join('\n');
}
