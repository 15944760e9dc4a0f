// When an element is added below any element that a `:has()` tests, Chromium styles again all descendants that follow a `:has()`
// in any selector. With `span` or `:not(…)` in that place, this is most of the page, in every frame of scrolling.
import type { Rule } from './repository.ts';
import { lineAt } from './source-text.ts';

const WEB_STYLES = /^clients\/web\/src\/.*\.css$/;
const SELECTOR_WITH_HAS = /^.*:has\(.*[,{]$/gm;
const INNERMOST_ARGUMENTS = /\([^()]*\)/g;
/** A page has few headings. */
const NARROW = /\.|:has|^h\d$/;

export const hasSelectors: Rule = {
  name: 'what follows :has() in a selector has a class',
  check: (files) =>
    files
      .filter(({ path }) => WEB_STYLES.test(path))
      .flatMap(({ path, text }) => {
        const forScreens = text.replace(/^@media print \{.*?^\}/gms, (it) => it.replace(/./g, ''));
        return [...forScreens.matchAll(SELECTOR_WITH_HAS)]
          .filter(([selector]) => !NARROW.test(subjectOf(selector.slice(0, -1))))
          .map((match) => ({
            path,
            line: lineAt(forScreens, match.index),
            what: 'this selector makes the browser style the whole page again while it scrolls',
            remedy: 'end it with a class, or set a custom property on the element with :has()',
          }));
      }),
};

/** The last compound of a selector, without the arguments of its pseudo-classes. */
function subjectOf(selector: string): string {
  const shorter = selector.replace(INNERMOST_ARGUMENTS, '');
  return shorter === selector ? (selector.trim().split(' ').at(-1) ?? '') : subjectOf(shorter);
}
