import { MESSAGE_TEXT_BYTES_MAX, utf8 } from '@rockpool/protocol';
import type { FuzzTarget } from '@rockpool/protocol/fuzz';
import { parseMarkdown, proseOf, withoutMarkup } from '../../src/shell/message/markdown.ts';
import { splitAtLinks } from '../../src/shell/message/text-links.ts';

/** Every text is read: what is no mark is shown as it is. */
export const target: FuzzTarget = {
  samples: [
    '**bold _and ~~more~~_** *it* `code` (_a_) 日本**語**です',
    '> quote\n> > - one\n> > - two\n> >   more\n\n1. a\n2. b\n\t- c\n\t- d',
    '```js\nlet a = 1;\n```\nsee https://example.org/a_(b)_c?d=1, www.example.org or ada@example.org',
  ].map(utf8),
  words: [
    '*',
    '**',
    '_',
    '~~',
    '`',
    '```',
    '\n',
    ' ',
    '  ',
    '> ',
    '- ',
    '1. ',
    '(',
    ')',
    '.',
    'a',
    '語',
    '@',
    '://',
    'www.',
    'http://a.b/',
  ],
  bytesMax: MESSAGE_TEXT_BYTES_MAX,
  shortRuns: 150,
  accepts(input) {
    const text = new TextDecoder().decode(input);
    for (const prose of proseOf(parseMarkdown(text))) splitAtLinks(prose);
    withoutMarkup(text);
    return true;
  },
};
