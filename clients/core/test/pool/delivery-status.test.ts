import t from 'tap';
import { deliveryStatus, type Id, type PoolView } from '../../src/index.ts';
import { positionOfEntry } from '../../src/records/logs/entry-id.ts';
import { messageAt, say, userOf } from '../../testing/conversation.ts';
import {
  fileOf,
  furtherDevice,
  stopAll,
  type TestClient,
  twoInAPool,
} from '../../testing/index.ts';

const markOf = (client: TestClient, id: Id, changes: Partial<PoolView> = {}) =>
  deliveryStatus(messageAt(client, id), { ...client.pool, ...changes });

/** A mailbox that has the record with this id. */
function mailboxWith(id: Id, files: NonNullable<PoolView['mailbox']>['files'] = {}) {
  const [logKey, seq] = positionOfEntry(id);
  return { mailbox: { isOn: true, uploaded: { [logKey]: [[seq, seq + 1] as const] }, files } };
}

t.test('each text has its own mark, and a copy on an own device is no delivery', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const ben = userOf(b);
  const first = await say(a, 'first');
  await world.time.pass(5_000);
  t.equal(markOf(b, first), undefined, 'the message of somebody else');
  await b.stop();
  const second = await say(a, 'second');
  t.match(markOf(a, second), { state: 'here', awaited: [ben], copies: 0 });
  t.match(markOf(a, second, mailboxWith(second)), { state: 'left', awaited: [ben] });
  t.equal(markOf(a, second, mailboxWith(first))?.state, 'here');

  const { client: phone } = await furtherDevice(placeA);
  await world.time.pass(30_000);
  await say(phone, 'third');
  await world.time.pass(5_000);
  t.match(markOf(a, second), { state: 'here', copies: 1 });
  t.match(markOf(a, first), { state: 'delivered', reached: [ben], isWithAll: true });
  const inLargePool = (id: Id) => markOf(a, id, { delivery: [] })?.state;
  t.same([inLargePool(first), inLargePool(second)], ['delivered', 'here']);
  const hiding = (a.pool.delivery ?? []).map((it) => ({ ...it, hiddenBeforeMs: Number.MAX_VALUE }));
  t.same(markOf(a, first, { delivery: hiding })?.reached, [], 'a newcomer without the history');
  await stopAll(a, phone);
});

t.test('an edit takes the mark back until the edit is left or delivered', async (t) => {
  const { world, a, b } = await twoInAPool();
  const id = await say(a, 'at six');
  await world.time.pass(5_000);
  await b.succeeds(b.rockpool.markSeen(b.pool.id, id));
  await world.time.pass(5_000);
  t.equal(markOf(a, id)?.state, 'seen');
  await b.stop();
  await a.succeeds(a.rockpool.editText(a.pool.id, id, 'at seven'));
  await world.time.pass(1_000);
  const entry = messageAt(a, id);
  const editId = (entry.kind === 'text' && entry.editId) || '';
  const stateWith = (left: Id) => markOf(a, id, mailboxWith(left))?.state;
  t.same([stateWith(id), stateWith(editId)], ['here', 'left']);
  await a.stop();
});

t.test('a file is left or delivered only with its content', async (t) => {
  const { world, a, b } = await twoInAPool();
  await b.succeeds(b.rockpool.setFileSettings({ askAboveBytes: 1 }));
  await a.succeeds(a.rockpool.offerFile(a.pool.id, fileOf('film.mkv', new Uint8Array(999))));
  await world.time.pass(5_000);
  const id = a.files[0]?.id ?? '';
  await b.succeeds(b.rockpool.markSeen(b.pool.id, id));
  await world.time.pass(5_000);
  t.match(markOf(a, id), { state: 'here', awaited: [userOf(b)], copies: 0 }, 'its card was seen');
  const uploading = mailboxWith(id, { [id]: { state: 'uploading', bytes: 1 } });
  const { mailbox } = mailboxWith(id, { [id]: { state: 'left' } });
  const states = [uploading, { mailbox: { ...mailbox, uploaded: {} } }, { mailbox }];
  t.same(
    states.map((it) => markOf(a, id, it)?.state),
    ['here', 'here', 'left'],
  );
  await b.succeeds(b.rockpool.fetchFile(b.pool.id, id));
  await world.time.pass(5_000);
  t.match(markOf(a, id), { state: 'seen', reached: [userOf(b)], copies: 1 });
  await stopAll(a, b);
});

t.test('a whisper is for its recipient, and a note for the other devices', async (t) => {
  const { world, a, b, placeA } = await twoInAPool();
  const whisperTo = userOf(b);
  const heard = await say(a, 'psst', { whisperTo });
  await world.time.pass(5_000);
  await b.stop();
  const waiting = await say(a, 'psst again', { whisperTo });
  t.match(markOf(a, heard), { state: 'delivered', reached: [whisperTo] });
  t.match(markOf(a, waiting), { state: 'here', awaited: [whisperTo] });

  await a.succeeds(a.rockpool.sendText(a.ownPool.id, 'door code'));
  const noteState = () => {
    const note = a.ownPool.entries.at(-1);
    return note?.kind === 'text' && deliveryStatus(note, a.ownPool)?.state;
  };
  t.equal(noteState(), 'here');
  const { client: phone } = await furtherDevice(placeA);
  await world.time.pass(30_000);
  t.same([noteState(), markOf(a, waiting)?.state], ['delivered', 'here']);
  await stopAll(a, phone);
});
