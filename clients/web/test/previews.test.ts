import { randomBytes } from 'node:crypto';
import { crc32 } from 'node:zlib';
import fc from 'fast-check';
import t from 'tap';
import { eraseLocation } from '../src/features/files/erase-location.ts';
import { decodeText } from '../src/features/preview/decode-text.ts';
import { previewKind, shownType } from '../src/features/preview/preview-kind.ts';

t.test(
  'a file is shown by its media type or its name, and never as SVG or a playlist',
  async (t) => {
    const kind = (name: string, mediaType = '', size = 100) =>
      previewKind({ name, mediaType, size });
    t.same(
      [kind('IMG_1.HEIC'), kind('a', 'video/webm;codecs=vp8'), kind('a.MOV'), kind('a.pdf')],
      ['image', 'video', 'video', 'pdf'],
    );
    t.equal(shownType({ name: 'a.html', mediaType: 'text/html' }), 'text/plain');
    t.equal(kind('a.svg', 'image/svg+xml'), undefined);
    t.equal(kind('a.m3u8', 'audio/mpegurl'), undefined);
    t.equal(kind('a.png', 'image/png', 1e9), undefined);
  },
);

t.test('text is read in the encodings in which people save it', async (t) => {
  t.equal(decodeText(Buffer.from('\ufeffGrüße')), 'Grüße');
  t.equal(decodeText(Buffer.from('\ufeffGrüße', 'utf16le')), 'Grüße');
  t.equal(decodeText(Buffer.from('\ufeffGrüße', 'utf16le').swap16()), 'Grüße');
  t.equal(decodeText(Buffer.from('Grüße', 'latin1')), 'Grüße');
  t.equal(decodeText(Buffer.from('Grüß').subarray(0, -1)), 'Grü', 'cut within a character');
  t.equal(decodeText(Uint8Array.of(1, 0, 2)), undefined);
});

const LATITUDE = Buffer.alloc(24, 0x34);
/** Big-endian Exif: the orientation and the pointer, then the GPS directory with one latitude. */
const EXIF = Buffer.concat([
  Buffer.from('4d4d002a00000008', 'hex'),
  Buffer.from('0002' + '011200030000000100060000' + '882500040000000100000026' + '00000000', 'hex'),
  Buffer.from('0001' + '000200050000000300000038' + '00000000', 'hex'),
  LATITUDE,
]);

t.test('the location is erased from Exif, XMP and a motion photo, and nothing else', async (t) => {
  const texts =
    '<a exif:GPSLatitude="52,30.97N" Make="X1"/><exif:GPSLongitude>13,2E< +52.5163+013.3777/';
  const pixels = randomBytes(1000);
  const photo = Buffer.concat([Buffer.from('Exif\0\0'), EXIF, Buffer.from(texts), pixels]);
  t.equal(eraseLocation(photo), photo.length - pixels.length - 1);
  t.notOk(photo.includes(LATITUDE));
  t.ok(photo.includes(EXIF.subarray(0, 38)), 'the orientation stays');
  t.ok(photo.includes('"00,00.00N" Make="X1"/><exif:GPSLongitude>00,0E< +00.0000+000.0000/'));
  t.ok(photo.includes(pixels));
  t.equal(eraseLocation(photo), 0);
});

t.test('a PNG has valid checksums afterwards', async (t) => {
  const length = Buffer.from([0, 0, 0, EXIF.length]);
  const signature = Buffer.from('89504e470d0a1a0a', 'hex');
  const png = Buffer.concat([signature, length, Buffer.from('eXIf'), EXIF, Buffer.alloc(4)]);
  t.equal(eraseLocation(png) > EXIF.length, true);
  t.equal(png.readUInt32BE(png.length - 4), crc32(png.subarray(12, -4)));
});

t.test('damaged Exif never throws', async (t) => {
  const change = fc.tuple(fc.nat(EXIF.length - 1), fc.nat(255));
  const property = fc.property(fc.array(change), fc.nat(EXIF.length), (changes, length) => {
    const photo = Uint8Array.from(EXIF);
    for (const [at, byte] of changes) photo[at] = byte;
    eraseLocation(photo.subarray(0, length));
  });
  t.doesNotThrow(() => fc.assert(property, { seed: 23, numRuns: 1000 }));
});
