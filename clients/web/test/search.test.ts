import t from 'tap';
import { excerpt } from '../src/features/search/excerpt.ts';
import { authorOptions, NO_FILTERS, queryOf } from '../src/features/search/search-form.ts';
import { indexOfFound } from '../src/shell/conversation/found-words.ts';

const marked = (text: string, words: string) =>
  excerpt(text, words)
    .map(({ text, isFound }) => (isFound ? `[${text}]` : text))
    .join('');

t.test('words are highlighted in any case, with or without accents', async (t) => {
  t.equal(marked('Café in der Straße', 'STRASSE cafe'), '[Café] in der [Straße]');
  t.equal(marked('🌊 tide, Tides', 'tide'), '🌊 [tide], [Tide]s');
  t.equal(marked('שָׁלוֹם Ada', 'שלום'), `[${'שָׁלוֹם'.normalize()}] Ada`);
  t.equal(marked('Fuß ball', 'fus'), '[Fuß] ball');
  t.equal(marked('a.*b <b>', '.* <b>'), 'a[.*]b [<b>]');
  t.equal(marked('plain', ' \u0301 '), 'plain');
});

t.test('a long text is cut around the first word that was found', async (t) => {
  const shown = marked(`${'🌊'.repeat(500)}crab${'🌊'.repeat(500)}`, 'crab');
  t.equal(shown, `…${'🌊'.repeat(30)}[crab]${'🌊'.repeat(206)}…`);
});

t.test('a query has only what was entered, and includes its last day', async (t) => {
  process.env['TZ'] = 'Europe/Berlin';
  const empty = { ...NO_FILTERS, words: ' ', poolId: '' };
  t.strictSame(queryOf(empty), {});
  // On this day the clocks go back, so it has 25 hours.
  t.strictSame(queryOf({ ...empty, kind: 'file', firstDay: '2026-10-25', lastDay: '2026-10-25' }), {
    kind: 'file',
    sinceMs: Date.UTC(2026, 9, 24, 22),
    beforeMs: Date.UTC(2026, 9, 25, 23),
  });
});

t.test('quotation marks are searched only if there is nothing else', async (t) => {
  const wordsOf = (words: string) => queryOf({ ...NO_FILTERS, words, poolId: '' }).words;
  t.equal(wordsOf('"low water"'), 'low water');
  t.equal(wordsOf('„Ebbe“'), 'Ebbe');
  t.equal(wordsOf('"'), '"');
});

t.test('the filter tells people of the same name apart, and lists each once', async (t) => {
  const options = authorOptions([
    { userId: 'f3e9aa', name: 'Eve' },
    { userId: '0b0bbb', name: 'Ben' },
    { userId: '6630cc', name: 'Eve' },
    { userId: '0b0bbb', name: 'Skipper' },
  ]);
  t.strictSame(options, [
    { value: '0b0bbb', text: 'Ben, Skipper' },
    { value: '6630cc', text: 'Eve 6630' },
    { value: 'f3e9aa', text: 'Eve F3E9' },
  ]);
});

t.test('the place of a found word counts as strings do', async (t) => {
  t.equal(indexOfFound('🌊 Straße, Café', 'cafe'), 11);
  t.equal(indexOfFound('tide', 'crab'), -1);
  t.equal(indexOfFound('tide', ''), -1);
});
