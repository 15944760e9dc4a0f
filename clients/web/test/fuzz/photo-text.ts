// The texts of a PNG, which are changed before they are compressed.

import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import { eraseLocation } from '../../src/shell/location/erase-location.ts';
import { EXIF, JPEG, join, png, profile, XMP, xmp, zipped } from '../photo-samples.ts';

export const target: FuzzTarget = {
  samples: [XMP, xmp(` a:Data="${JPEG.toString('base64')}"`), profile('exif', EXIF)].map((it) =>
    join(it),
  ),
  words: [
    '<a>',
    '</a>',
    '<a/>',
    ' ',
    '\n',
    ' b="',
    '"',
    '<!--',
    '<?',
    '<![CDATA[',
    '/9j/',
    '&#xA;',
    '<e:GPSLatitude>',
    'ff',
  ],
  bytesMax: 256 * 1024,
  shortRuns: 40,
  async accepts(input) {
    const keyword = input[0] === 0x0a ? 'Raw profile type exif' : 'XML:com.adobe.xmp';
    const photo = new Blob([new Uint8Array(png(zipped(keyword, input)))]);
    return (await eraseLocation(photo)).doubt === undefined;
  },
};
