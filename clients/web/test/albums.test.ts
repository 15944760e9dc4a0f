import type { Entry, FileEntry, PoolView } from '@rockpool/client-core';
import t from 'tap';
import { namesInZip } from '../src/features/files/names-in-zip.ts';
import { groupIntoAlbums } from '../src/shell/composer/album-places.ts';
import { withAdded } from '../src/shell/composer/attached.ts';
import { hideBlocked } from '../src/shell/conversation/hide-blocked.ts';
import { type KeyedRows, keyOf, withKeys } from '../src/shell/conversation/row-keys.ts';
import { partsOf, unreadRows, withAlbums } from '../src/shell/message/albums.ts';
import { WAVEFORM_BARS, waveformOf } from '../src/shell/pictures/waveform.ts';

const ALBUM = { id: 'a', index: 0, count: 3 };
const WHISPER = { whisperTo: { userId: 'ben', name: 'Ben', hue: 0 } };

const entry = (id: string, fields: object) =>
  ({ id, deviceId: 'd', timeMs: 0, ...fields }) as Entry;
const text = (id: string, fields = {}) => entry(id, { kind: 'text', text: id, ...fields });
const photo = (id: string, fields: Partial<FileEntry> = {}) =>
  entry(id, { kind: 'file', name: id, size: 1, mediaType: 'image/png', album: ALBUM, ...fields });
const rowsOf = (...entries: Entry[]) =>
  withAlbums(entries).map((row) =>
    partsOf(row)
      .map(({ id }) => id)
      .join('+'),
  );

t.test(
  '[CON-10] an album is one row, with its caption and whatever was said in between',
  async (t) => {
    const album = { ...ALBUM, captionId: 'caption' };
    const entries = [
      text('caption'),
      text('hi'),
      photo('1', { album }),
      text('oh'),
      photo('2', { album }),
    ];
    t.same(rowsOf(...entries), ['caption+1+2', 'hi', 'oh']);
    t.same(rowsOf(...entries.slice(1)), ['hi', '1+2', 'oh']);
    t.equal(
      withAlbums(entries)[0],
      withAlbums([...entries, text('new')])[0],
      'it is not drawn again',
    );
  },
);

t.test('the first row keeps its key when older entries become part of it', async (t) => {
  const keysOf = (...lists: (readonly Entry[])[]) => {
    let keyed: KeyedRows | undefined;
    return lists.map((rows) => {
      const now = withKeys(rows, keyed);
      keyed = now;
      return rows.map(({ id }) => keyOf(now, id)).join(' ');
    });
  };
  const album = { ...ALBUM, captionId: 'caption' };
  const [one, two, three] = [photo('1', { album }), photo('2', { album }), photo('3', { album })];
  const all = [text('old'), text('caption'), one, two, three, text('new')];
  const pages = [4, 3, 1, 0].map((from) => withAlbums(all.slice(from)));
  t.same(keysOf(...pages), ['3 new', '3 new', '3 new', 'old 3 new']);

  const deleted = withAlbums(all.with(4, entry('3', { kind: 'retracted' })));
  const afterDeleting = keysOf(...pages, deleted).at(-1) ?? '';
  t.equal(new Set(afterDeleting.split(' ')).size, 4, 'a part that becomes a row has its own key');
  t.same(keysOf(all.slice(0, 3), all.slice(1, 3)), ['old caption 1', 'caption 1'], 'it expires');

  const said = [...'abba'].map((userId, id) => text(`${id}`, { author: { userId } }));
  const ignored = { b: { userId: 'b', name: 'b', hue: 0, how: 'blocked' } } as const;
  const runs = [said.slice(2), said].map((entries) => hideBlocked({ entries, ignored }, new Set()));
  t.same(keysOf(...runs.map(({ entries }) => entries)), ['2 3', '0 2 3'], 'hidden messages');
});

t.test('[CON-10] an album has only pictures of one device, for the same readers', async (t) => {
  const others = [
    photo('device', { deviceId: 'other' }),
    photo('whisper', WHISPER),
    photo('program', { mediaType: 'application/x-msdownload' }),
  ];
  t.same(rowsOf(photo('1'), ...others, photo('2')), ['1+2', 'device', 'whisper', 'program']);
  const album = { ...ALBUM, captionId: 'public' };
  t.same(rowsOf(text('public'), photo('1', { album, ...WHISPER })), ['public', '1']);
  const second = photo('2', { album: { ...album, id: 'b' } });
  t.same(rowsOf(text('public'), photo('1', { album }), second), ['public+1', '2']);
});

t.test('a deleted album leaves one line', async (t) => {
  const deleted = (id: string, timeMs: number) => entry(id, { kind: 'retracted', timeMs });
  t.same(rowsOf(deleted('1', 0), deleted('2', 500), deleted('later', 60_000)), ['2', 'later']);
});

t.test('chosen pictures become albums of up to 100, and go before other files', async (t) => {
  const files = Array.from({ length: 101 }, (_, at) => new File(['x'], `${at}.jpg`));
  const places = groupIntoAlbums([new File(['x'], 'route.gpx'), ...files]);
  t.match(places.slice(99), [
    { album: { index: 99, count: 100 } },
    { album: { index: 0, count: 1 } },
  ]);
  t.equal(new Set(places.map(({ album }) => album?.id)).size, 3);
  t.same([places[101]?.file.name, places[101]?.album], ['route.gpx', undefined]);
  const attached = (count: number) =>
    withAdded({ files: [], folders: [] }, { files: files.slice(0, count), folders: [] });
  t.same([attached(100).files.length, attached(101).folders.length], [100, 1]);
});

t.test('names in a saved album are distinct, and stay in its folder', async (t) => {
  const names = namesInZip(['image.jpg', 'IMAGE.jpg', '../../up.jpg']);
  t.same(names.slice(0, 2), ['image.jpg', 'IMAGE (2).jpg']);
  t.notMatch(names[2], /\//);
});

t.test('a waveform follows the loudness, also of silence', async (t) => {
  const bars = waveformOf(new Float32Array(4_000).fill(0.1, 0, 2_000).fill(-0.5, 3_000));
  t.same([bars.length, bars[0], bars[25], bars.at(-1)], [WAVEFORM_BARS, 51, 0, 255]);
  t.same(new Set(waveformOf(new Float32Array(0))), new Set([0]));
});

t.test('a photo whose album is not named yet joins an unfinished one before it', async (t) => {
  const next = entry('2', { kind: 'file', name: '2', size: 1, mediaType: 'image/png' });
  t.same(rowsOf(photo('1'), next), ['1+2']);
  t.same(rowsOf(photo('1', { album: { ...ALBUM, index: 2 } }), next), ['1', '2']);
  t.same(rowsOf(photo('1', { deviceId: 'other' }), next), ['1', '2']);
});

t.test('an album and its caption count as one unread message', async (t) => {
  const album = { ...ALBUM, captionId: 'd-0-1' };
  const files = ['d-0-2', 'd-0-3', 'd-0-4'].map((id) => photo(id, { album }));
  const countFrom = (seq: number) =>
    unreadRows({
      files,
      unread: 7 - seq,
      unreadRuns: { 'd/0': [[seq, 6]] },
    } as unknown as PoolView);
  t.same([1, 3, 5].map(countFrom), [3, 3, 2]);
});
