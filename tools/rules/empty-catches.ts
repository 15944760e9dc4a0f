// A failure that nobody hears of cannot be diagnosed. Where one is expected and harmless, a comment says why.
import type { Rule } from './repository.ts';
import { lineAt, viewsOf } from './source-text.ts';

const CLIENT_SOURCE = /^(clients\/\w+|cli)\/src\/.*\.tsx?$/;
const EMPTY = /\.catch\(\(\) => (\{\s*\}|undefined)\)|\bcatch \{\s*\}/g;
const COMMENT_LINE = /^\s*(\/\/|\/\*\*|\*\/)/;

export const emptyCatches: Rule = {
  name: 'no empty catch without its reason',
  check: (files) =>
    files
      .filter(({ path, text }) => CLIENT_SOURCE.test(path) && text.includes('catch'))
      .flatMap(({ path, text }) => {
        const lines = text.split('\n');
        return [...viewsOf(text).code.matchAll(EMPTY)].flatMap(({ 0: found, index }) => {
          const line = lineAt(text, index);
          const hasReasonInside = text.slice(index, index + found.length) !== found;
          if (hasReasonInside || COMMENT_LINE.test(lines[line - 2] ?? '')) return [];
          const remedy = 'log it, or say why it is harmless: in the braces, or in the line above';
          return [{ path, line, what: 'a failure is dropped without a reason', remedy }];
        });
      }),
};
