import t from 'tap';
import { splitAtLinks } from '../src/shell/message/text-links.ts';

const linksOf = (text: string) => splitAtLinks(text).flatMap(({ href }) => href ?? []);

t.test('web and mail addresses become links, without the punctuation around them', async (t) => {
  t.same(splitAtLinks('See https://example.org/a_(b)?c=d#e.'), [
    { start: 0, text: 'See ' },
    { start: 4, text: 'https://example.org/a_(b)?c=d#e', href: 'https://example.org/a_(b)?c=d#e' },
    { start: 35, text: '.' },
  ]);
  t.same(linksOf('(www.example.org), or ada@example.org!'), [
    'https://www.example.org',
    'mailto:ada@example.org',
  ]);
  t.same(linksOf('http://localhost:8080/#invite'), ['http://localhost:8080/#invite']);
  for (const text of [
    '“http://host.example/x”',
    '请看http://host.example/x。谢谢',
    'http://host.example/x…',
    '‘http://host.example/x’',
  ]) {
    t.same(linksOf(text), ['http://host.example/x'], text);
    t.equal(
      splitAtLinks(text)
        .map((part) => text.slice(part.start, part.start + part.text.length))
        .join(''),
      text,
    );
  }
});

t.test('nothing else does, and no text is lost', async (t) => {
  for (const text of [
    'notes.md and main.rs',
    'javascript:alert(1)',
    'ftp://example.org/x',
    'data:text/html,x',
    'two\n  lines\t',
    '',
  ]) {
    t.same(linksOf(text), [], text);
    t.equal(
      splitAtLinks(text)
        .map((part) => part.text)
        .join(''),
      text,
    );
  }
});
