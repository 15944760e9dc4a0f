// How messages are cut into pieces and share them.

import { randomBytes } from 'node:crypto';
import { type Bytes, concatBytes } from '@rockpool/protocol';
import t from 'tap';
import { Inbox, KIND, Outbox, pack } from '../src/messages.ts';

const PIECE_BYTES = 64 * 1024;

/** Sends all at once, through a channel that drains once in each turn of the event loop. */
async function piecesOf(contents: readonly Bytes[]): Promise<Bytes[]> {
  const pieces: Bytes[] = [];
  const channel = {
    label: '',
    bufferedBytes: 0,
    send(piece: Bytes) {
      pieces.push(piece);
      channel.bufferedBytes += piece.length;
      return true;
    },
    close() {},
  };
  const outbox = new Outbox(channel);
  const draining = setInterval(() => {
    channel.bufferedBytes = 0;
    outbox.flush();
  });
  await Promise.all(contents.map((content) => outbox.send(pack(KIND.bytes, content))));
  clearInterval(draining);
  return pieces;
}

t.test('[APP-12] messages that are sent together share a piece', async (t) => {
  const pieces = await piecesOf(Array.from({ length: 100 }, () => new Uint8Array(95)));
  t.same(
    pieces.map(({ length }) => length),
    [10_000],
  );
});

t.test('[APP-12] messages that end anywhere near the end of a piece arrive whole', async (t) => {
  const sizes = Array.from({ length: 24 }, (_, less) => [PIECE_BYTES - less, 0, 3, 200_000]).flat();
  const contents = sizes.map((size) => randomBytes(size));
  const pieces = await piecesOf(contents);
  t.ok(pieces.every(({ length }) => length <= PIECE_BYTES));
  const inbox = new Inbox();
  const messages = pieces.flatMap((piece) => [...inbox.add(piece)]);
  t.equal(messages.length, contents.length);
  t.ok(messages.every((it, index) => it !== 'broken' && contents[index]?.equals(it.content)));
});

t.test('[APP-12] a cut header and too large a length are refused', async (t) => {
  const good = { kind: KIND.json, content: Uint8Array.of(49) };
  for (const bad of [Uint8Array.of(0, 0, 0, 0), Uint8Array.of(0, 1, 0, 0, 1)]) {
    const piece = concatBytes(pack(good.kind, good.content), bad);
    t.same([...new Inbox().add(piece)], [good, 'broken']);
  }
});
