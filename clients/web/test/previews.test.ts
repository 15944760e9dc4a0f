import t from 'tap';
import { previewKind, shownType } from '../src/shell/pictures/preview-kind.ts';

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
