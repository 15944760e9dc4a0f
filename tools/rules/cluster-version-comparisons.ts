// A cluster version, which frames call `level`, includes all earlier ones. A test for one exact version leaves out later
// clusters, and a comparison with CLUSTER_VERSION changes its meaning when that rises.
import type { Rule } from './repository.ts';
import { lineAt, viewsOf } from './source-text.ts';

const CLIENT_SOURCE = /^clients\/\w+\/src\/.*\.tsx?$/;
const WRONG = /\b(?:level|clusterVersion) (?:[!=]== [2-9]|(?:[!=]==|[<>]=?) CLUSTER_VERSION\b)/g;

export const clusterVersionComparisons: Rule = {
  name: 'clients compare cluster versions by "at least"',
  check: (files) =>
    files
      .filter(({ path, text }) => CLIENT_SOURCE.test(path) && /(level|clusterVersion) /.test(text))
      .flatMap(({ path, text }) => {
        const { code } = viewsOf(text);
        return [...code.matchAll(WRONG)].map((match) => ({
          path,
          line: lineAt(code, match.index),
          what: `${match[0]} becomes wrong with the next cluster version`,
          remedy: 'compare with the number of the version that brought the feature, by < or >=',
        }));
      }),
};
