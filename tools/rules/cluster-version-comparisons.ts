// A level includes all earlier ones. A test for one exact level leaves out later clusters, and a comparison with LEVEL
// changes its meaning when LEVEL rises.
import type { Rule } from './repository.ts';
import { lineAt, viewsOf } from './source-text.ts';

const CLIENT_SOURCE = /^clients\/\w+\/src\/.*\.tsx?$/;
const WRONG = /\blevel [!=]== [2-9]|\blevel (?:[!=]==|[<>]=?) LEVEL\b/g;

export const clusterVersionComparisons: Rule = {
  name: 'clients compare levels by "at least"',
  check: (files) =>
    files
      .filter(({ path, text }) => CLIENT_SOURCE.test(path) && text.includes('level '))
      .flatMap(({ path, text }) => {
        const { code } = viewsOf(text);
        return [...code.matchAll(WRONG)].map((match) => ({
          path,
          line: lineAt(code, match.index),
          what: `${match[0]} becomes wrong with the next level`,
          remedy: 'compare with the number of the level that brought the feature, by < or >=',
        }));
      }),
};
