// Creates polls, writes votes, and aggregates the votes into each poll's result.

import { succeeded } from '../../base/result.ts';
import type { AsyncActionResult, DevicePluginOf } from '../../engine/feature.ts';
import type { PoolWithMessages } from '../../pool/open-pool.ts';
import type { MessageWithRelations } from '../../pool/relations/aggregate-entry.ts';
import type { Relation } from '../../pool/relations/relations.ts';
import { relationKind } from '../../pool/relations/relations.ts';
import { prepareMessage, withMessage } from '../../pool/write-message.ts';
import { relation } from '../../records/logs/record-batch.ts';
import type { Aggregations, Id } from '../../view/entries.ts';
import type { NewPoll, PollOptions, polls } from './api.ts';
import { failed } from './api.ts';
import { VOTES_KEPT } from './limits.ts';
import { pollInText, textOfPoll } from './poll-text.ts';

const POLL = relationKind('poll', {
  read: ({ multiple }) => multiple === 1,
  countsUnconfirmed: true,
});
const VOTE = relationKind('vote', {
  read: ({ choices }) => [...new Set(choices)],
  kept: VOTES_KEPT,
});
const END = relationKind('pollEnd', { read: () => true });

export function start(): DevicePluginOf<typeof polls, PoolWithMessages> {
  return {
    pool: (openPool) => ({
      aggregator: {
        relations: [POLL, VOTE, END],
        fields: ['poll', 'isFixed'],
        followsMembers: true,
        aggregate: (message) => aggregate(openPool, message),
      },
      actions: {
        createPoll: (poll) => createPoll(openPool, poll),
        sendPoll: (poll, options) => createPoll(openPool, poll, options),
        vote: (entryId, choices) => vote(openPool, entryId, choices),
        closePoll: (entryId) => closePoll(openPool, entryId),
      },
    }),
  };
}

/** [CON-9] The options come from the text as it was first written, so that no edit can change what somebody has voted for. */
function aggregate(
  openPool: PoolWithMessages,
  { entry, origin, relations, lastEdit }: MessageWithRelations,
): Aggregations {
  const isByAuthor = ({ user }: Relation) => user === entry.author.userId;
  const isMultiple = relations.filter(POLL.has).find(isByAuthor)?.value;
  const asked = isMultiple === undefined ? undefined : pollInText(origin.text ?? '');
  if (isMultiple === undefined || asked === undefined) return {};
  const end = relations.findIndex((it) => END.has(it) && (it.isByOwner || isByAuthor(it)));
  const votes = new Map<string, readonly number[]>();
  for (const { user, value } of (end === -1 ? relations : relations.slice(0, end)).filter(
    VOTE.has,
  )) {
    votes.delete(user);
    if (value.length > 0 && isValidVote(value, asked.options.length, isMultiple))
      votes.set(user, value);
  }
  const options = asked.options.map((text, place) => ({
    text,
    voters: [...votes].flatMap(([user, choices]) =>
      choices.includes(place) ? openPool.people.person(user) : [],
    ),
    isMine: votes.get(openPool.userId)?.includes(place) === true,
  }));
  const isClosed = end !== -1;
  const mayClose = !isClosed && (entry.mine || openPool.isOwner);
  const { question } = asked;
  const edited = lastEdit && { editedText: lastEdit.value };
  return {
    poll: { question, options, isMultiple, isClosed, voterCount: votes.size, mayClose, ...edited },
    isFixed: true,
  };
}

function isValidVote(choices: readonly number[], options: number, isMultiple: boolean): boolean {
  return (isMultiple || choices.length <= 1) && choices.every((place) => place < options);
}

async function createPoll(
  openPool: PoolWithMessages,
  poll: NewPoll,
  options?: PollOptions,
): AsyncActionResult<{ readonly entryId: Id }> {
  const text = textOfPoll(poll);
  if (text === undefined) return failed('POLL_INVALID');
  const write = await prepareMessage(openPool, { ...options, whisperTo: undefined });
  if (!write.ok) return write;
  const multiple = poll.isMultiple ? 1 : 0;
  return write.value({ text }, (of) => [relation('poll', { v: 1, of, multiple })]);
}

function vote(
  openPool: PoolWithMessages,
  entryId: Id,
  given: readonly number[],
): AsyncActionResult {
  return withMessage(openPool, entryId, async ({ poll }, of) => {
    if (poll === undefined) return failed('POLL_UNKNOWN');
    if (poll.isClosed) return failed('POLL_CLOSED');
    const choices = [...new Set(given)];
    if (!isValidVote(choices, poll.options.length, poll.isMultiple)) return failed('POLL_CHOICE');
    await openPool.writeSecond('vote', { v: 1, of, choices });
    return succeeded();
  });
}

function closePoll(openPool: PoolWithMessages, entryId: Id): AsyncActionResult {
  return withMessage(openPool, entryId, async ({ poll }, of) => {
    if (poll === undefined) return failed('POLL_UNKNOWN');
    if (poll.isClosed) return succeeded();
    if (!poll.mayClose) return failed('POLL_NOT_OWN');
    await openPool.writeSecond('pollEnd', { v: 1, of });
    return succeeded();
  });
}
