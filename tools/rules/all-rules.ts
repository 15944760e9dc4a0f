// All rules of this repository, for `npm run check` and for the test.

import { clusterVersionComparisons } from './cluster-version-comparisons.ts';
import { documentLinks, namedPages } from './document-links.ts';
import { documentNames } from './document-names.ts';
import { durableWrites } from './durable-writes.ts';
import { emptyCatches } from './empty-catches.ts';
import { type ErrorTables, errorUse } from './error-table.ts';
import { narrowPools, shellFields } from './feature-borders.ts';
import { featureJourneys } from './feature-journeys.ts';
import { fileName } from './file-name.ts';
import { hasSelectors } from './has-selectors.ts';
import { importDirections } from './import-directions.ts';
import { importFolders } from './import-folders.ts';
import { jsxText } from './jsx-text.ts';
import { exactVersions, lockFile } from './packages.ts';
import { noAbsolutePaths, noReminders, noSilencers, noStrayTests } from './plain-text.ts';
import { privacyPage } from './privacy-page.ts';
import { protocolRules } from './protocol-rules.ts';
import { pureFolders } from './pure-folders.ts';
import { quotedTests } from './quoted-tests.ts';
import type { Rule } from './repository.ts';
import { typeCheckCoverage } from './type-check-coverage.ts';

/** `errors` has the tables from which docs/reference/errors.md is generated. */
export function allRules(errors: ErrorTables): readonly Rule[] {
  return [
    importDirections,
    importFolders,
    narrowPools,
    shellFields,
    pureFolders,
    durableWrites,
    emptyCatches,
    fileName,
    jsxText,
    clusterVersionComparisons,
    hasSelectors,
    noStrayTests,
    featureJourneys,
    noReminders,
    noSilencers,
    noAbsolutePaths,
    exactVersions,
    lockFile,
    typeCheckCoverage,
    protocolRules,
    errorUse(errors),
    documentLinks,
    namedPages,
    quotedTests,
    documentNames,
    privacyPage,
  ];
}
