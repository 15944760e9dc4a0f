import { crc32, inflateSync } from 'node:zlib';
import t from 'tap';
import { looseFolder } from '../src/shell/composer/chosen-folder.ts';
import { type Attachment, offerAttachment } from '../src/shell/composer/offer-attachment.ts';
import { eraseLocation } from '../src/shell/location/erase-location.ts';
import { firstQuestion, subscribeToQuestions } from '../src/shell/location/open-questions.ts';
import { fileToSend, findLocation, keepsLocation } from '../src/shell/location/photo-location.ts';
import {
  ARTIST,
  box,
  chunk,
  exifSegment,
  gps,
  JPEG,
  join,
  jpeg,
  KEPT,
  MOVIE,
  PIXELS,
  png,
  SECRET,
  tiff,
  UNSURE,
  WITH_LOCATION,
  xmp,
  xmpSegment,
  zipped,
} from './photo-samples.ts';

const fileOf = (content: Buffer | string, name = 'file', type = '') =>
  new File([new Uint8Array(join(content))], name, { type });
const bytesOf = async (blob: Blob) => Buffer.from(await blob.arrayBuffer());

/** The bytes, followed by all that they hold in a compressed or coded form. Throws if a checksum of a PNG is wrong. */
function readable(photo: Buffer): string {
  let text = photo.toString('latin1');
  for (let at = 8; text.startsWith('\x89PNG') && at < photo.length; ) {
    const end = at + 8 + photo.readUInt32BE(at);
    const chunk = photo.subarray(at + 4, end);
    if (crc32(chunk) !== photo.readUInt32BE(end)) throw new Error('a checksum is wrong');
    const header = /^zTXt[^\0]*\0\0|^iTXt[^\0]*\0[^\0]\0en\0\0/.exec(chunk.toString('latin1'));
    if (header) text += inflateSync(chunk.subarray(header[0].length)).toString('latin1');
    at = end + 4;
  }
  const hex = /\d\n([0-9a-f\n]{72,})/.exec(text)?.[1]?.replaceAll('\n', '') ?? '';
  const base64 = /\/9j\/[\w+/=]*/.exec(text)?.[0] ?? '';
  return text + join(Buffer.from(hex, 'hex'), Buffer.from(base64, 'base64')).toString('latin1');
}

const count = (text: string, part: string) => text.split(part).length - 1;

for (const [name, photo] of Object.entries(WITH_LOCATION)) {
  t.test(`${name} loses its location and nothing else, whatever its name is`, async (t) => {
    const file = fileOf(photo, 'notes.txt', 'text/plain');
    const { withoutLocation, rest } = await findLocation(file);
    const [before, after] = [readable(photo), readable(await bytesOf(withoutLocation))];
    t.equal(rest, 'nothing');
    t.ok(before.includes(SECRET));
    t.notOk(after.includes(SECRET));
    t.ok(after.includes(KEPT) && after.includes(PIXELS));
    t.same(
      [count(after, KEPT), count(after, PIXELS)],
      [count(before, KEPT), count(before, PIXELS)],
    );
    if (!name.startsWith('PNG')) t.equal(withoutLocation.size, photo.length, 'offsets stay valid');
    t.same(await eraseLocation(withoutLocation), {
      kind: 'photo',
      erased: undefined,
      doubt: undefined,
    });
  });
}

t.test('a file without a location is sent byte for byte', async (t) => {
  const noPosition = gps([[2, 5, '\0\0\0\0\0\0\0\x01'.repeat(3)]]);
  const files = [
    fileOf('<svg><path d="M200 300l-86.603-150.125h173.206z"/></svg>', 'a.svg', 'image/svg+xml'),
    fileOf(join('%PDF-1.4', JPEG), 'scan.pdf'),
    fileOf(join('BM\0\0\0\0\0\0\0\0', PIXELS), 'a.bmp', 'image/bmp'),
    fileOf(jpeg(exifSegment(tiff([ARTIST, noPosition])))),
    fileOf(jpeg(xmpSegment(xmp(' exif:GPSVersionID="2" ps:City="" other:State="done"')))),
    fileOf(join(jpeg(), 'data of the maker \xff\xd8\xff\xe1 ftyp +52.5163+013.3777/')),
    fileOf(jpeg().subarray(0, -10)),
    fileOf(''),
  ];
  for (const file of files) {
    const { withoutLocation, rest } = await findLocation(file);
    t.same([withoutLocation === file, rest], [true, 'nothing']);
  }
});

t.test('a video loses its location and nothing else, unless the person sends it', async (t) => {
  const video = fileOf(MOVIE, 'a.mov', 'video/quicktime');
  const sent = Buffer.from(await (await fileToSend(video)).arrayBuffer());
  t.same(
    [SECRET, KEPT, PIXELS].map((it) => sent.includes(join(it))),
    [false, true, true],
  );
  t.same([sent.length, (await findLocation(video)).rest], [MOVIE.length, 'nothing']);
  keepsLocation.add(video);
  t.equal(await fileToSend(video), video);
});

t.test('a video whose positions cannot be removed needs a question', async (t) => {
  const track = box('moov', box('trak', box('stsd', '\0\0\0\0\0\0\0\x01', box('gpmd'))));
  const webm = (tags: string) => join('\x1a\x45\xdf\xa3 webm ', tags, PIXELS);
  const videos = [join(box('ftyp', 'mp41'), track), webm('LOCATION +52+013/'), webm('ENCODER')];
  const findings = await Promise.all(videos.map((it) => findLocation(fileOf(it))));
  t.same(
    findings.map(({ rest }) => rest),
    ['unsure', 'unsure', 'nothing'],
  );
});

t.test('a photo of several gigabytes loses its location, and little of it is read', async (t) => {
  const pixels = Array<Blob>(3 * 1024).fill(new Blob([new Uint8Array(1024 * 1024)]));
  const header = Buffer.from('00000001' + '6d646174' + '00000000c0000010', 'hex');
  const parts = [
    fileOf(box('ftyp', 'heic')),
    fileOf(header),
    ...pixels,
    fileOf(box('mpvd', MOVIE)),
  ];
  const photo = new File(parts, 'large.heic');
  let readBytes = 0;
  const slice = (start: number, end: number) => {
    const part = photo.slice(start, end);
    const arrayBuffer = () => {
      readBytes += part.size;
      return Blob.prototype.arrayBuffer.call(part);
    };
    return Object.assign(part, { arrayBuffer });
  };
  const { erased } = await eraseLocation({ size: photo.size, slice } as unknown as Blob);
  t.equal(erased?.size, photo.size);
  t.notOk((await bytesOf(erased!.slice(-MOVIE.length))).includes(SECRET));
  t.ok(readBytes > 0 && readBytes < 1024 * 1024);
});

t.test('a small photo that would take much memory or time is refused', async (t) => {
  const doubtOf = async (photo: Buffer) => (await eraseLocation(fileOf(photo))).doubt;
  const inXmp = (text: string) => png(zipped('XML:com.adobe.xmp', text));
  t.equal(await doubtOf(inXmp(' '.repeat(40_000_000))), 'too much is compressed');
  t.equal(await doubtOf(inXmp(`<a${' b=""'.repeat(20_000)}/>`)), 'a tag has too many attributes');
  t.equal(await doubtOf(inXmp('<e:GPSLatitude/>'.repeat(110_000))), 'there are too many parts');
  t.equal(await doubtOf(tiff([[0x014a, 4, '\0'.repeat(500_000)]])), 'there are too many parts');
  t.equal(await doubtOf(png(...Array(1000).fill(chunk('abCd')))), 'the file takes too much work');
  const circle = tiff([ARTIST]);
  circle.copy(circle, circle.length - 4, 4, 8);
  t.equal(await doubtOf(circle), undefined, 'a directory that follows itself is read once');
});

/** Gives the answer to each question, and tells what was asked and what has left. */
async function send(attachment: Attachment, maySend: boolean) {
  const asked: string[] = [];
  let sent: Buffer | undefined;
  const stop = subscribeToQuestions(() => {
    asked.push(...(firstQuestion()?.files ?? []).map(({ name }) => name));
    firstQuestion()?.answer(maySend);
  });
  await offerAttachment(attachment, {
    async offer(source) {
      sent = Buffer.from(await source.read(0, source.size));
      return { ok: false, error: { code: 'OFFLINE', message: '', remedy: '' } };
    },
    isCancelled: () => false,
    onRead() {},
  });
  stop();
  return { asked, sent };
}

for (const [name, photo] of Object.entries(UNSURE)) {
  t.test(`${name} leaves only after a question`, async (t) => {
    t.strictSame(await send(fileOf(photo), false), { asked: ['file'], sent: undefined });
    t.equal((await send(fileOf(photo), true)).sent?.length, photo.length);
  });
}

t.test(
  'an unknown format that is meant as a photo leaves unchanged, after a question',
  async (t) => {
    for (const file of [fileOf(PIXELS, 'a.JPG'), fileOf(PIXELS, 'a', 'image/x-new')]) {
      t.same(await send(file, true), { asked: [file.name], sent: join(PIXELS) });
    }
  },
);

t.test('a photo that is sent despite the question loses what can be removed', async (t) => {
  const { asked, sent } = await send(fileOf(jpeg(xmpSegment('<a'), exifSegment())), true);
  t.same([asked, sent?.includes(SECRET)], [['file'], false]);
});

t.test('whoever ticks the box sends the photo as it is, without a question', async (t) => {
  const photo = jpeg(xmpSegment('<a'), exifSegment());
  const file = fileOf(photo);
  keepsLocation.add(file);
  t.same(await send(file, false), { asked: [], sent: photo });
});

t.test(
  'files that are sent as one folder lose their locations, and share one question',
  async (t) => {
    const files = [fileOf(JPEG, 'a'), fileOf('?', 'b.png'), fileOf('?', 'c.png')];
    t.strictSame(await send(looseFolder(files), false), {
      asked: ['b.png', 'c.png'],
      sent: undefined,
    });
    const { sent } = await send(looseFolder(files), true);
    t.same([sent?.includes(KEPT), sent?.includes(SECRET)], [true, false]);
  },
);
