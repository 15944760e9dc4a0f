// Small photos in each container, with a location in each place where one can be. Their pixels are a text that looks like a
// location too, so a parser that leaves its metadata is noticed.

import { crc32, deflateSync } from 'node:zlib';

type Part = string | Uint8Array;

export const join = (...parts: readonly Part[]) =>
  Buffer.concat(parts.map((it) => (typeof it === 'string' ? Buffer.from(it, 'latin1') : it)));
const be = (length: number, value: number) =>
  Buffer.from(value.toString(16).padStart(2 * length, '0'), 'hex');
const le = (length: number, value: number) => be(length, value).reverse();

/** Each location contains this, whatever its form. */
export const SECRET = 'Atlantis';
/** Each kind of metadata also contains this, which must stay. */
export const KEPT = 'Ada Lovelace';
export const PIXELS = 'l-86.603-150.125 exif:GPSLatitude="52,30.97N" II*';

type Value = Part | { readonly directory: readonly Field[] } | { readonly pointer: Part };
type Field = readonly [tag: number, type: number, value: Value];
const TYPE_BYTES: Readonly<Record<number, number>> = { 3: 2, 4: 4, 5: 8 };

export function tiff(fields: readonly Field[], order: 'II' | 'MM' = 'MM'): Buffer {
  const number = order === 'II' ? le : be;
  const parts: Buffer[] = [];
  let size = 8;
  const place = (bytes: Buffer) => {
    parts.push(bytes);
    size += bytes.length;
    return number(4, size - bytes.length);
  };
  const directory = (own: readonly Field[]): Buffer => {
    const entries = own.map(([tag, type, value]) => {
      const isPart = typeof value === 'string' || value instanceof Uint8Array;
      const bytes = isPart
        ? join(value)
        : 'pointer' in value
          ? place(join(value.pointer))
          : directory(value.directory);
      const count = number(4, bytes.length / (TYPE_BYTES[type] ?? 1));
      const stored = bytes.length > 4 ? place(bytes) : Buffer.concat([bytes], 4);
      return join(number(2, tag), number(2, type), count, stored);
    });
    return place(join(number(2, own.length), ...entries, number(4, 0)));
  };
  const first = directory(fields);
  return join(order, number(2, 42), first, ...parts);
}

export const ARTIST: Field = [0x013b, 2, KEPT];
const POSITION: readonly Field[] = [
  [1, 2, 'N\0'],
  [2, 5, SECRET.repeat(3)],
  [0x1b, 7, SECRET],
];
export const gps = (fields = POSITION): Field => [0x8825, 4, { directory: fields }];
export const EXIF = tiff([ARTIST, gps()]);

export const xmp = (attributes: string, elements = '') =>
  `<?xpacket begin="" id="W5M0MpCehiHzreSzNTczkc9d"?><x:xmpmeta xmlns:x="adobe:ns:meta/"><!-- a > b -->
<rdf:RDF><rdf:Description xmlns:ps="http://ns.adobe.com/photoshop/1.0/" ps:Credit="${KEPT}"${attributes}>${elements}</rdf:Description>
</rdf:RDF></x:xmpmeta><?xpacket end="w"?>`;
export const XMP = xmp(
  ` exif:GPSLatitude='${SECRET}' ps:City="${SECRET}" drone-dji:GpsLongtitude="${SECRET}"`,
  `<exif:GPSLongitude>${SECRET}</exif:GPSLongitude>
<e:LocationShown><rdf:Bag><rdf:li e:City="${SECRET}"/></rdf:Bag></e:LocationShown>`,
);

const dataSet = (number: number, text: string) =>
  join('\x1c\x02', be(1, number), be(2, text.length), text);
const IPTC = join(dataSet(90, SECRET), dataSet(80, KEPT), dataSet(92, SECRET));
const resource = (id: number, data: Buffer) =>
  join('8BIM', be(2, id), '\0\0', be(4, data.length), data, '\0'.repeat(data.length % 2));
const RESOURCES = join(resource(0x0404, IPTC), resource(0x0422, EXIF), resource(0x0424, join(XMP)));

const segment = (marker: number, ...parts: Part[]) =>
  join('\xff', be(1, marker), be(2, join(...parts).length + 2), ...parts);
const SCAN = join(segment(0xda, '\0'), PIXELS, '\xff\0\xff\xd0');
export const jpeg = (...segments: Part[]) =>
  join('\xff\xd8', segment(0xe0, 'JFIF\0'), ...segments, SCAN, '\xff\xd9');
export const exifSegment = (exif = EXIF) => segment(0xe1, 'Exif\0\0', exif);
export const xmpSegment = (text = XMP) => segment(0xe1, 'http://ns.adobe.com/xap/1.0/\0', text);
export const JPEG = jpeg(exifSegment());

/** The pieces are cut within a location, and stored in the wrong order. */
function extendedXmp(text: string): Buffer {
  const cut = text.indexOf(SECRET) - 6;
  const piece = (start: number, end?: number) =>
    segment(
      0xe1,
      'http://ns.adobe.com/xmp/extension/\0',
      'A'.repeat(32),
      be(4, text.length),
      be(4, start),
      text.slice(start, end),
    );
  return join(piece(cut), piece(0, cut));
}

export const chunk = (type: string, ...parts: Part[]) =>
  join(be(4, join(...parts).length), type, ...parts, be(4, crc32(join(type, ...parts))));
export const png = (...chunks: Part[]) =>
  join(
    '\x89PNG\r\n\x1a\n',
    chunk('IHDR', '\0'.repeat(13)),
    chunk('IDAT', PIXELS),
    ...chunks,
    chunk('IEND'),
  );
export const profile = (name: string, bytes: Buffer) =>
  `\n${name}\n${String(bytes.length).padStart(8)}\n${bytes.toString('hex').replace(/.{72}/g, '$&\n')}\n`;
export const zipped = (keyword: string, text: Part) =>
  chunk('zTXt', keyword, '\0\0', deflateSync(join(text)));

const riffChunk = (type: string, data: Part) =>
  join(type, le(4, data.length), data, '\0'.repeat(data.length % 2));

export const box = (type: string, ...parts: Part[]) =>
  join(be(4, join(...parts).length + 8), type, ...parts);
const uuid = (hex: string, ...parts: Part[]) => box('uuid', Buffer.from(hex, 'hex'), ...parts);
const VERSION = '\0\0\0\0';
const movie = (...boxes: Part[]) =>
  join(box('ftyp', 'mp42', VERSION, 'isom'), box('mdat', PIXELS), box('moov', ...boxes));
export const MOVIE = movie(
  box('udta', box('\xa9xyz', SECRET), box('auth', KEPT), box('loci', SECRET)),
  box(
    'meta',
    box(
      'keys',
      VERSION,
      be(4, 2),
      box('mdta', 'com.apple.quicktime.author'),
      box('mdta', 'com.apple.quicktime.location.ISO6709'),
    ),
    box('ilst', box('\0\0\0\x01', box('data', KEPT)), box('\0\0\0\x02', box('data', SECRET))),
  ),
);

/** The Exif lies in two pieces in `mdat`, and the XMP in `idat`. */
function heif(brand: string, encoding = ''): Buffer {
  const exif = join(be(4, 6), 'Exif\0\0', EXIF);
  const head = box('ftyp', brand, VERSION, 'mif1');
  const info = (id: number, text: string) => box('infe', '\x02\0\0\0', be(2, id), '\0\0', text);
  const item = (id: number, method: number, ...extents: [number, number][]) =>
    join(
      be(2, id),
      be(2, method),
      '\0\0',
      be(2, extents.length),
      ...extents.flat().map((it) => be(4, it)),
    );
  const at = head.length + 8;
  const pieces: [number, number][] = [
    [at, 20],
    [at + 20 + PIXELS.length, exif.length - 20],
  ];
  const meta = box(
    'meta',
    VERSION,
    box(
      'iinf',
      VERSION,
      be(2, 2),
      info(1, 'Exif\0'),
      info(2, `mime\0application/rdf+xml\0${encoding}`),
    ),
    box('iloc', '\x01\0\0\0\x44\0', be(2, 2), item(1, 0, ...pieces), item(2, 1, [0, XMP.length])),
    box('idat', XMP),
  );
  return join(head, box('mdat', exif.subarray(0, 20), PIXELS, exif.subarray(20)), meta);
}

function webp(...chunks: Buffer[]): Buffer {
  return riffChunk('RIFF', join('WEBP', riffChunk('VP8L', PIXELS), ...chunks));
}

/** Its offsets count from the start of the Exif, in which it is the first value. */
const PANASONIC_NOTE = join(
  'Panasonic\0\0\0',
  be(2, 1),
  be(2, 0x6d),
  be(2, 7),
  be(4, 8),
  be(4, 8 + 26),
  SECRET,
);
const withNote = (note: Buffer) =>
  jpeg(exifSegment(tiff([[0x8769, 4, { directory: [[0x927c, 7, note]] }], ARTIST, gps()])));
const preview = (offsetTag: number, bytesTag: number): Field[] => [
  [offsetTag, 4, { pointer: JPEG }],
  [bytesTag, 4, be(4, JPEG.length)],
];
const JXL = join(box('JXL ', '\r\n\x87\n'), box('ftyp', 'jxl '), box('jxlc', PIXELS));
const GIF_XMP_END = join(
  '\x01',
  Uint8Array.from({ length: 256 }, (_, at) => 255 - at),
  '\0',
);

export const WITH_LOCATION: Readonly<Record<string, Buffer>> = {
  'JPEG with Exif': JPEG,
  'JPEG with little-endian Exif': jpeg(exifSegment(tiff([ARTIST, gps()], 'II'))),
  'JPEG with XMP': jpeg(xmpSegment()),
  'JPEG with extended XMP': jpeg(extendedXmp(XMP)),
  'JPEG with a picture in its XMP': jpeg(
    xmpSegment(xmp(` GImage:Data="${JPEG.toString('base64')}"`)),
  ),
  'JPEG with IPTC in two segments': jpeg(
    segment(0xed, 'Photoshop 3.0\0', RESOURCES.subarray(0, 15)),
    segment(0xed, 'Photoshop 3.0\0', RESOURCES.subarray(15)),
  ),
  'JPEG with Exif between its scans': jpeg(SCAN, exifSegment()),
  'JPEG with a thumbnail': jpeg(exifSegment(tiff(preview(0x0201, 0x0202)))),
  'JPEG with further pictures': join(jpeg(segment(0xe2, 'MPF\0')), JPEG, '\0\0', JPEG),
  'JPEG with a video': join(jpeg(), 'MotionPhoto_Data', MOVIE, 'SEFH'),
  'JPEG of Panasonic': withNote(PANASONIC_NOTE),
  'JPEG of Nikon': withNote(join('Nikon\0\x02\x10\0\0', tiff([[0x39, 7, SECRET]]))),
  'PNG with eXIf': png(chunk('eXIf', EXIF)),
  'PNG with XMP': png(chunk('iTXt', 'XML:com.adobe.xmp\0\0\0\0\0', XMP)),
  'PNG with compressed XMP': png(
    chunk('iTXt', 'XML:com.adobe.xmp\0\x01\0en\0\0', deflateSync(XMP)),
  ),
  'PNG with a compressed profile of Exif': png(
    zipped('Raw profile type exif', profile('exif', join('Exif\0\0', EXIF))),
  ),
  'PNG with a profile of IPTC': png(
    chunk('tEXt', 'Raw profile type iptc\0', profile('iptc', RESOURCES)),
  ),
  'PNG with the texts of ImageMagick': png(
    chunk('tEXt', 'exif:GPSLatitude\0', SECRET),
    chunk('tEXt', 'exif:Artist\0', KEPT),
  ),
  WebP: webp(riffChunk('EXIF', EXIF), riffChunk('XMP ', XMP)),
  TIFF: tiff([
    [0x0111, 4, { pointer: PIXELS }],
    ARTIST,
    [0x02bc, 1, XMP],
    [0x83bb, 7, IPTC],
    gps(),
  ]),
  'DNG with a preview': tiff([[0x014a, 4, { directory: preview(0x0111, 0x0117) }]]),
  HEIC: heif('heic'),
  'HEIC with a video': join(heif('heic'), box('mpvd', MOVIE)),
  AVIF: heif('avif'),
  'JPEG XL': join(JXL, box('Exif', VERSION, EXIF), box('xml ', XMP)),
  CR3: join(
    box('ftyp', 'crx ', VERSION),
    box('moov', uuid('85c0b687820f11e08111f4ce462b6a48', box('CMT4', tiff(POSITION)))),
    uuid('be7acfcb97a942e89c71999491e3afac', XMP),
    box('mdat', PIXELS),
  ),
  RAF: join('FUJIFILMCCD-RAW'.padEnd(84), be(4, 92), be(4, JPEG.length), JPEG),
  PSD: join('8BPS\0\x01'.padEnd(30, '\0'), be(4, RESOURCES.length), RESOURCES, PIXELS),
  GIF: join(
    'GIF89a'.padEnd(13, '\0'),
    ','.padEnd(11, '\0'),
    be(1, PIXELS.length),
    PIXELS,
    '\0!\xff\x0bXMP DataXMP',
    XMP,
    GIF_XMP_END,
    ';',
  ),
};

export const UNSURE: Readonly<Record<string, Buffer>> = {
  'Exif that is cut off': jpeg(exifSegment(EXIF.subarray(0, 60))),
  'XMP that is not well-formed': jpeg(xmpSegment(XMP.replace('</rdf:RDF>', ''))),
  'XMP in UTF-16': jpeg(xmpSegment(Buffer.from(XMP, 'utf16le').toString('latin1'))),
  'content credentials with a position': jpeg(segment(0xeb, 'JP c2pa exif:GPSLatitude')),
  'a video with a track of positions': join(
    jpeg(),
    movie(box('trak', box('stsd', VERSION, be(4, 1), box('camm')))),
  ),
  'a compressed text that is damaged': png(chunk('zTXt', 'Raw profile type exif\0\0xyz')),
  'a PNG in a JPEG that would change its length': join(
    jpeg(),
    png(chunk('tEXt', 'exif:GPSLatitude\0', SECRET)),
  ),
  'a compressed item of HEIC': heif('heic', 'deflate\0'),
  'a compressed box of JPEG XL': join(JXL, box('brob', 'Exif')),
  GeoTIFF: tiff([[0x8482, 7, SECRET]]),
  BigTIFF: join('II+\0\x08\0\0\0'),
};
