import { renderToStaticMarkup } from 'react-dom/server';
import t from 'tap';
import {
  bestLanguage,
  bestLocale,
  directionOf,
  setLanguage,
} from '../src/platform/language/language.ts';
import { rich } from '../src/platform/language/rich.ts';
import { texts } from '../src/platform/language/texts.ts';

const say = texts('example', {
  files: '{count, plural, one {# file} other {# files}}',
  close: 'Close',
  greeting: 'Hello, <strong>{name}</strong>',
});

t.beforeEach(() => setLanguage({ tag: 'en', locale: 'en-GB', catalogs: {} }));

t.test('the first wanted language that is available is used, or else English', async (t) => {
  t.equal(bestLanguage(['', 'fr', 'de-AT', 'en'], ['en', 'de']), 'de');
  t.equal(bestLanguage(['pt-BR'], ['en', 'pt', 'pt-BR']), 'pt-BR');
  t.equal(bestLanguage(['fr'], ['en', 'de']), 'en');
});

t.test('dates and numbers keep the region of the browser, if it is a valid one', async (t) => {
  t.equal(bestLocale('de', ['en-US', 'de-CH']), 'de-CH');
  t.equal(bestLocale('de', ['en-US']), 'de');
  t.equal(bestLocale('en', ['en-US@posix', 'fr']), 'en-GB');
});

t.test('the script of a language decides its direction', async (t) => {
  t.same(['de', 'ar', 'he', 'fa', 'ja'].map(directionOf), ['ltr', 'rtl', 'rtl', 'rtl', 'ltr']);
});

t.test('plurals and numbers follow the language, and English fills its gaps', async (t) => {
  t.equal(say('files', { count: 1200 }), '1,200 files');
  const files = '{count, plural, one {# Datei} other {# Dateien}}';
  setLanguage({ tag: 'de', locale: 'de', catalogs: { example: { files } } });
  t.equal(say('files', { count: 1 }), '1 Datei');
  t.equal(say('files', { count: 1200 }), '1.200 Dateien');
  t.equal(say('close'), 'Close');
});

t.test('tags of a message become elements, but tags in a value stay text', async (t) => {
  const html = renderToStaticMarkup(rich(say, 'greeting', { name: '<code>{x}</code>' }));
  t.equal(html, 'Hello, <strong>&lt;code&gt;{x}&lt;/code&gt;</strong>');
});
