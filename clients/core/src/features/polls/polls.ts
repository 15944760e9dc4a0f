import { succeeded } from '../../base/result.ts';
import type { Acted, PartOf } from '../../engine/feature.ts';
import type { NotedMessage } from '../../pool/notes/marked-entry.ts';
import type { Note } from '../../pool/notes/notes.ts';
import { noteKind } from '../../pool/notes/notes.ts';
import type { Room } from '../../pool/room.ts';
import type { SendingRoom } from '../../pool/write-message.ts';
import { prepareMessage, withMessage } from '../../pool/write-message.ts';
import { note } from '../../records/logs/record-batch.ts';
import type { Id, MessageMarks } from '../../view/entries.ts';
import type { NewPoll, PollOptions, polls } from './api.ts';
import { failed } from './api.ts';
import { VOTES_KEPT } from './limits.ts';
import { pollInText, textOfPoll } from './poll-text.ts';

type PollsRoom = SendingRoom & Pick<Room, 'people'>;

const POLL = noteKind('poll', { read: ({ multiple }) => multiple === 1, countsUnconfirmed: true });
const VOTE = noteKind('vote', { read: ({ choices }) => [...new Set(choices)], kept: VOTES_KEPT });
const END = noteKind('pollEnd', { read: () => true });

export function start(): PartOf<typeof polls> {
  return {
    pool: (room) => ({
      marker: {
        notes: [POLL, VOTE, END],
        fields: ['poll', 'isFixed'],
        followsMembers: true,
        mark: (message) => mark(room, message),
      },
      actions: {
        createPoll: (poll) => createPoll(room, poll),
        sendPoll: (poll, options) => createPoll(room, poll, options),
        vote: (entryId, choices) => vote(room, entryId, choices),
        closePoll: (entryId) => closePoll(room, entryId),
      },
    }),
  };
}

/** [CON-9] The options come from the text as it was first written, so that no edit can change what somebody has voted for. */
function mark(room: PollsRoom, { entry, origin, notes, lastEdit }: NotedMessage): MessageMarks {
  const isByAuthor = ({ user }: Note) => user === entry.author.userId;
  const isMultiple = notes.filter(POLL.has).find(isByAuthor)?.value;
  const asked = isMultiple === undefined ? undefined : pollInText(origin.text ?? '');
  if (isMultiple === undefined || asked === undefined) return {};
  const end = notes.findIndex((it) => END.has(it) && (it.isByOwner || isByAuthor(it)));
  const votes = new Map<string, readonly number[]>();
  for (const { user, value } of (end === -1 ? notes : notes.slice(0, end)).filter(VOTE.has)) {
    votes.delete(user);
    if (value.length > 0 && isAllowed(value, asked.options.length, isMultiple))
      votes.set(user, value);
  }
  const options = asked.options.map((text, place) => ({
    text,
    voters: [...votes].flatMap(([user, choices]) =>
      choices.includes(place) ? room.people.person(user) : [],
    ),
    isMine: votes.get(room.userId)?.includes(place) === true,
  }));
  const isClosed = end !== -1;
  const mayClose = !isClosed && (entry.mine || room.isOwner);
  const { question } = asked;
  const edited = lastEdit && { editedText: lastEdit.value };
  return {
    poll: { question, options, isMultiple, isClosed, voterCount: votes.size, mayClose, ...edited },
    isFixed: true,
  };
}

function isAllowed(choices: readonly number[], options: number, isMultiple: boolean): boolean {
  return (isMultiple || choices.length <= 1) && choices.every((place) => place < options);
}

async function createPoll(
  room: PollsRoom,
  poll: NewPoll,
  options?: PollOptions,
): Acted<{ readonly entryId: Id }> {
  const text = textOfPoll(poll);
  if (text === undefined) return failed('POLL_INVALID');
  const write = await prepareMessage(room, { ...options, whisperTo: undefined });
  if (!write.ok) return write;
  const multiple = poll.isMultiple ? 1 : 0;
  return write.value({ text }, (of) => [note('poll', { v: 1, of, multiple })]);
}

function vote(room: PollsRoom, entryId: Id, given: readonly number[]): Acted {
  return withMessage(room, entryId, async ({ poll }, of) => {
    if (poll === undefined) return failed('POLL_UNKNOWN');
    if (poll.isClosed) return failed('POLL_CLOSED');
    const choices = [...new Set(given)];
    if (!isAllowed(choices, poll.options.length, poll.isMultiple)) return failed('POLL_CHOICE');
    await room.writeSecond('vote', { v: 1, of, choices });
    return succeeded();
  });
}

function closePoll(room: PollsRoom, entryId: Id): Acted {
  return withMessage(room, entryId, async ({ poll }, of) => {
    if (poll === undefined) return failed('POLL_UNKNOWN');
    if (poll.isClosed) return succeeded();
    if (!poll.mayClose) return failed('POLL_NOT_OWN');
    await room.writeSecond('pollEnd', { v: 1, of });
    return succeeded();
  });
}
