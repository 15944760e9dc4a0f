// From the message field to the engine.
import type { PoolView } from '@rockpool/client-core';
import { MESSAGE_TEXT_BYTES_MAX } from '@rockpool/protocol';
import t from 'tap';
import { unfinishedAlbums } from '../src/shell/composer/outbox.ts';
import { isValidAvcRecord } from '../src/shell/composer/smaller-video.ts';
import { fieldState } from '../src/shell/composer/use-sending.ts';
import { rowFacts } from '../src/shell/conversation/row-facts.ts';
import { recordedVoices } from '../src/shell/pictures/preview-kind.ts';
import { DEVICE_FAILURE } from '../src/ui/own-error.ts';
import { members, newDraft, newOutbox, pool, pressSend } from './send-kit.ts';

const ALL = { poolId: 'pool', whisperTo: undefined };
const FULL = {
  ok: false,
  error: { code: 'STORE_FULL', message: 'Full.', remedy: 'Free some.' },
} as const;
const OFFERED = { ok: true, value: { entryId: 'entry' } } as const;
const file = (name: string) => new File(['tide'], name);

t.test('a field can be sent if it has a visible text or a file, and fits', async (t) => {
  const draft = newDraft();
  const canSend = (text: string) => {
    draft().write(text);
    return fieldState(pool, draft()).canSend;
  };
  t.same(['', ' \u200b\n', 'hi'].map(canSend), [false, false, true]);
  t.equal(canSend('x'.repeat(MESSAGE_TEXT_BYTES_MAX)), true);
  t.equal(canSend(`ä${'x'.repeat(MESSAGE_TEXT_BYTES_MAX - 1)}`), false, 'the limit is in bytes');
  draft().attach({ files: [file('a.txt')], folders: [] });
  t.equal(canSend(''), true);
  draft().setEdit({ entryId: 'e', text: ' ', original: 'hi' });
  t.match(fieldState(pool, draft()), { isEmptyEdit: true, canSend: false });
});

t.test('where only owners write, a member can only whisper to an owner', async (t) => {
  const announcing = { ...pool, rules: { writers: 'owners' } } as unknown as Parameters<
    typeof fieldState
  >[0];
  const draft = newDraft();
  const canSendTo = (userId: string | undefined, where = announcing) => {
    draft().to(userId).write('hi');
    return fieldState(where, draft().to(userId)).canSend;
  };
  t.same(
    [undefined, 'ann', 'zoe'].map((userId) => canSendTo(userId)),
    [false, false, true],
  );
  t.equal(canSendTo('left', pool), false, 'a whisper to somebody who has left goes to nobody');
});

t.test('a whisper and its file go to one member, tag nobody, and answer once', async (t) => {
  const [draft, { outbox }] = [newDraft(), newOutbox()];
  draft().to('ann').open();
  draft().write('@Zoe must not know');
  draft().attach({ files: [file('a.txt')], folders: [] });
  draft().reply('question');
  pressSend(draft(), outbox());
  t.strictSame(
    outbox().items.map(({ kind, options }) => [kind, options]),
    [
      [
        'text',
        { whisperTo: 'ann', replyTo: 'question', sendId: outbox().items[0]?.options?.sendId },
      ],
      ['file', { whisperTo: 'ann' }],
    ],
  );
  t.same(
    [draft().text, draft().files, draft().replyTo, draft().whisperTo],
    ['', [], undefined, 'ann'],
  );
});

t.test('a text that was refused stays with its error until a retry succeeds', async (t) => {
  const { outbox, nextCall, changed } = newOutbox();
  void outbox().sendText({ ...ALL, replyTo: 'question' }, { text: 'hi' });
  const first = await nextCall();
  first.resolve(FULL);
  await changed();
  t.equal(outbox().items[0]?.error, FULL.error);
  outbox().retry(outbox().items[0]!);
  t.same(
    outbox().items.map(({ error }) => error),
    [undefined],
  );
  const again = await nextCall();
  t.match(again.args, ['pool', 'hi', { replyTo: 'question', sendId: String }]);
  t.same(again.args, first.args, 'it has the same id');
  again.resolve(OFFERED);
  await changed();
  t.same(outbox().items, []);
});

t.test('a text is not lost if the engine throws', async (t) => {
  t.capture(console, 'warn');
  const { outbox, nextCall, changed } = newOutbox();
  void outbox().sendText(ALL, { text: 'hi' });
  (await nextCall()).reject(new TypeError('a fault'));
  await changed();
  t.equal(outbox().items[0]?.error, DEVICE_FAILURE);
});

t.test('photos wait for their caption, and name it in their album', async (t) => {
  t.capture(console, 'warn');
  const [draft, { outbox, nextCall }] = [newDraft(), newOutbox()];
  const jpeg = Uint8Array.of(0xff, 0xd8, 0xff, 0xda, 0, 2, 7);
  draft().write('From the ridge');
  draft().attach({ files: ['a.jpg', 'b.jpg'].map((it) => new File([jpeg], it)), folders: [] });
  pressSend(draft(), outbox());
  (await nextCall()).resolve({ ok: true, value: { entryId: 'caption' } });
  const first = await nextCall();
  const album = { index: 0, count: 2, captionId: 'caption' };
  t.match(first.args, ['pool', { name: 'a.jpg' }, { album }], 'also without a preview');
  first.resolve(OFFERED);
  const { id } = (first.args[2] as { album: { id: string } }).album;
  t.match((await nextCall()).args[2], { album: { ...album, id, index: 1 } });
});

t.test('files go one after another, and a cancelled one is skipped or taken back', async (t) => {
  const { outbox, nextCall } = newOutbox();
  outbox().sendFiles(ALL, ['a', 'b', 'c'].map(file));
  const first = await nextCall();
  t.match(first, { name: 'offerFile', args: ['pool', { name: 'a' }] });
  for (const item of outbox().items.slice(0, 2)) outbox().drop(item);
  first.resolve(OFFERED);
  t.match(await nextCall(), { name: 'retract', args: ['pool', 'entry'] });
  t.match(await nextCall(), { name: 'offerFile', args: ['pool', { name: 'c' }] });
});

t.test('the H.264 of Chromium is used, and the damaged one of Firefox is not', async (t) => {
  const records = ['01640c1fffe1001367640c1fac', '0164001f03010019676764001fac', ''];
  t.same(
    records.map((hex) => isValidAvcRecord(Buffer.from(hex, 'hex'))),
    [true, false, false],
  );
});

t.test('a voice message does not wait for earlier files', async (t) => {
  t.capture(console, 'warn');
  const { outbox, nextCall } = newOutbox();
  outbox().sendFiles(ALL, ['a', 'b'].map(file));
  t.match((await nextCall()).args[1], { name: 'a' });
  const voice = file('voice');
  recordedVoices.add(voice);
  outbox().sendFiles(ALL, [voice]);
  t.match((await nextCall()).args[1], { name: 'voice' });
});

t.test('a caption is not called delivered while one of its photos is not sent', async (t) => {
  const { outbox, changed } = newOutbox();
  const caption = { id: 'd-i-0', kind: 'text', mine: true, author: members[0], timeMs: 1 };
  const delivery = [{ id: 'ann', lengths: { 'd/i': 1 } }];
  const people = members.map((it) => ({ ...it, devices: [] }));
  const shown = { members: people, entries: [caption], delivery } as unknown as PoolView;
  const words = () => rowFacts(shown, [], unfinishedAlbums.get()).newestStatus;
  const photo = new File(['tide'], 'seal.png', { type: 'image/png' });
  outbox().sendFiles(ALL, [photo], { caption: Promise.resolve(caption.id) });
  await changed();
  t.equal(words(), 'Only on this device');
  for (const item of outbox().items) outbox().drop(item);
  t.equal(words(), 'Delivered to Ann');
});
