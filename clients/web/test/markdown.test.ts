import fc from 'fast-check';
import t from 'tap';
import { FOLDED_CHARACTERS, FOLDED_LINES, foldedText } from '../src/shell/message/folded-text.ts';
import {
  type Block,
  NESTING_MAX,
  parseMarkdown,
  type Span,
  withoutMarkup,
} from '../src/shell/message/markdown.ts';
import { splitAtTags } from '../src/shell/message/tags.ts';
import { splitAtLinks } from '../src/shell/message/text-links.ts';

const RUNS = { seed: 22, numRuns: 3_000 };
const TEXT_CHARACTERS_MAX = 32 * 1024;
/** Linear work takes a few milliseconds, and quadratic work many seconds. */
const CPU_MS_MAX = 500;

function outline(parts: readonly (Block | Span)[]): string {
  return parts
    .map((part) => {
      if (part.kind === 'plain') return part.text;
      if (part.kind === 'lines') return outline(part.spans);
      if (part.kind === 'code')
        return `code[${'language' in part ? part.language : ''}${part.text}]`;
      if (part.kind === 'quote') return `quote[${outline(part.blocks)}]`;
      if (part.kind !== 'list')
        return 'spans' in part ? `${part.kind}[${outline(part.spans)}]` : '';
      return part.items.map((it) => `item${it.number ?? ''}[${outline(it.blocks)}]`).join('');
    })
    .join('');
}

function depthOf(blocks: readonly Block[]): number {
  const depths = blocks.map((block) => {
    if (block.kind === 'quote') return 1 + depthOf(block.blocks);
    return block.kind === 'list' ? 1 + depthOf(block.items.flatMap((it) => it.blocks)) : 0;
  });
  return Math.max(0, ...depths);
}

t.test('bold, italic, strike, code, lists and quotes are recognised', async (t) => {
  const cases = {
    'a **b c**, *d* and `e *f*`': 'a bold[b c], italic[d] and code[e *f*]',
    '_a b_, (~~c d~~) and _e_.': 'italic[a b], (strike[c d]) and italic[e].',
    '**_a_** ~~**b** _c_~~': 'bold[italic[a]] strike[bold[b] italic[c]]',
    '~~see https://a.org/b_c_d now~~': 'strike[see https://a.org/b_c_d now]',
    '**see `x`**': 'bold[see code[x]]',
    '这是**重要**的': '这是bold[重要]的',
    'a\n```\n- **b**\n\n> c\n```\nd': 'acode[- **b**\n\n> c]d',
    '- a\n- b\n  - c\n  - d\ne': 'item[a]item[bitem[c]item[d]]e',
    '3. a\n7. b': 'item3[a]item7[b]',
    '> a\n>\n> > b\nc': 'quote[a\nquote[b]]c',
  };
  for (const [text, wanted] of Object.entries(cases)) t.equal(outline(parseMarkdown(text)), wanted);
  t.equal(withoutMarkup('> **a** b\n- `c`\n- d'), 'a b\nc\nd');
});

t.test('sums, paths, pasted code and HTML stay as they were typed', async (t) => {
  const texts = [
    '2*3*4 and 2 * 3 * 4 and 2**3**4',
    'snake_case_name and __init__',
    '_private_name_ and a_b_ and f(_a, b_) and _id or _key',
    'ls *_test.go or a_* in ~/a or ~b~ or ~~ c ~~',
    'https://a.org/_b_ https://a.org/(_b_) https://a.org/~~b~~ https://a.org/東京_大学_本郷',
    '_id is at https://a.org/b_ or _at www.a.org/b_',
    '_id is at a.org/b_?c',
    'src/**/*.ts and **/test/** and *.md or *.txt',
    'C:\\Users\\*\\a_b\\*',
    'f(*args, **kwargs) or g(**a, **b)',
    'int *p, *q; x = (*p) * (*q); /* note */',
    '/**\n * one\n * two\n */',
    'if (a) {\n  say(`hello`, *b*);\n}',
    '- old\n+ new',
    '-5 degrees\n-3 degrees',
    '24. December',
    '>>> print(1)\n>_<\n>',
    '```\nnever closed',
    '# no heading\n[no](link) <b>no</b> &amp; \\*',
    '**** ** ` *',
  ];
  for (const text of texts) {
    t.strictSame(parseMarkdown(text), [{ kind: 'lines', spans: [{ kind: 'plain', text }] }]);
  }
});

t.test('text without marks stays one text', async (t) => {
  const texts = fc.string({ unit: 'binary', minLength: 1 }).filter((it) => !/[*_~`>.-]/.test(it));
  const stays = fc.property(texts, (text) => outline(parseMarkdown(text)) === text);
  t.doesNotThrow(() => fc.assert(stays, RUNS));
});

t.test('nothing but marks is lost, and nesting is limited', async (t) => {
  const marks = [
    '*',
    '**',
    '_',
    '~~',
    '`',
    '```',
    '\n```\n',
    '\n',
    '> ',
    '- ',
    '1. ',
    '  ',
    ' ',
    '\t',
  ];
  const unit = fc.constantFrom(...marks, '\n> ', '\n- ', '\n  - ', 'a', 'ב', '7', '<', '字', '🙂');
  const content = (text: string) => text.replace(/[\s*_~`>.-]/g, '');
  const keeps = fc.property(fc.string({ unit, maxLength: 60, size: 'max' }), (text) => {
    const blocks = parseMarkdown(text);
    const shown = outline(blocks).replace(/(bold|italic|strike|code|quote|item)(\d*)\[|\]/g, '$2');
    return content(shown) === content(text) && depthOf(blocks) <= NESTING_MAX;
  });
  t.doesNotThrow(() => fc.assert(keeps, RUNS));
  t.equal(depthOf(parseMarkdown(`${'> '.repeat(16_000)}a`)), NESTING_MAX);
});

t.test('the longest texts take linear time, whatever they repeat', async (t) => {
  const marks = [
    '> ',
    '> a\n',
    '- a\n',
    '- a\n  ',
    '```a\n',
    '```\n',
    '`',
    '` ',
    ' *a',
    ' **a ',
    ' _a',
    ' ~~a ',
    '_a_',
    ' _a://b_',
    '(',
    '\n',
  ];
  const addresses = ['a.', 'a+', 'a@', '@', '@a ', 'http://', 'http://a.b/(', 'www.a.de/，', 'a:'];
  const people = [{ userId: 'a', name: 'a' }];
  for (const unit of [...marks, ...addresses]) {
    const text = `${unit.repeat(TEXT_CHARACTERS_MAX / unit.length)}@ www.`;
    const before = process.threadCpuUsage();
    parseMarkdown(text);
    splitAtLinks(text);
    splitAtTags(text, people);
    const ms = process.threadCpuUsage(before).user / 1000;
    t.ok(ms < CPU_MS_MAX, `${JSON.stringify(unit)}: ${ms} ms`);
  }
});

t.test('a very long text is folded without breaking code, an address or an emoji', async (t) => {
  t.equal(foldedText('a\n'.repeat(FOLDED_LINES + 5)), undefined);
  t.equal(foldedText('a\n'.repeat(9_000)), `${'a\n'.repeat(FOLDED_LINES)}…`);
  const code = foldedText(`\`\`\`\n${'a\n'.repeat(100)}\`\`\``) ?? '';
  t.equal(outline(parseMarkdown(code)), `code[${'a\n'.repeat(FOLDED_LINES - 1)}…]`);
  t.equal(foldedText(`see https://example.org/${'a'.repeat(9_000)}`), 'see\n…');
  t.equal(foldedText(`a${'🙂'.repeat(9_000)}`), `a${'🙂'.repeat(FOLDED_CHARACTERS / 2 - 1)}\n…`);
});
