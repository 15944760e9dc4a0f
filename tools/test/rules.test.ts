// Checks this repository with all rules, and each rule with files that violate it.

import { join } from 'node:path';
import t from 'tap';
import { allRules } from '../rules/all-rules.ts';
import { clusterVersionComparisons } from '../rules/cluster-version-comparisons.ts';
import { documentLinks, namedPages } from '../rules/document-links.ts';
import { documentNames } from '../rules/document-names.ts';
import { durableWrites } from '../rules/durable-writes.ts';
import { emptyCatches } from '../rules/empty-catches.ts';
import { errorUse, renderErrorPage } from '../rules/error-table.ts';
import { narrowPools, shellFields } from '../rules/feature-borders.ts';
import { featureJourneys } from '../rules/feature-journeys.ts';
import { fileName } from '../rules/file-name.ts';
import { hasSelectors } from '../rules/has-selectors.ts';
import { importDirections } from '../rules/import-directions.ts';
import { importFolders } from '../rules/import-folders.ts';
import { jsxText } from '../rules/jsx-text.ts';
import { renderLimitPage } from '../rules/limit-table.ts';
import { exactVersions, lockFile } from '../rules/packages.ts';
import { noAbsolutePaths, noReminders, noSilencers, noStrayTests } from '../rules/plain-text.ts';
import { privacyPage } from '../rules/privacy-page.ts';
import { protocolRules } from '../rules/protocol-rules.ts';
import { pureFolders } from '../rules/pure-folders.ts';
import { quotedTests } from '../rules/quoted-tests.ts';
import { formatFinding, type Rule, readRepository } from '../rules/repository.ts';
import { typeCheckCoverage } from '../rules/type-check-coverage.ts';
import { ERROR_TABLES } from '../tables.ts';

const repository = readRepository(join(import.meta.dirname, '..', '..'));

t.test('this repository follows every rule', async (t) => {
  t.ok(repository.length > 50, 'the files were read');
  for (const rule of allRules(ERROR_TABLES)) {
    const findings = rule.check(repository);
    t.equal(findings.length, 0, rule.name, {
      diagnostic: findings.length > 0,
      findings: findings.map(formatFinding),
    });
  }
});

/** Checks these files, and returns `path:line` of each finding. */
function findingsIn(rule: Rule, files: Record<string, string>): string[] {
  return rule
    .check(Object.entries(files).map(([path, text]) => ({ path, text })))
    .map((finding) => `${finding.path}:${finding.line}`);
}

t.test('a feature without a journey in CI is found, and so is a name of no feature', async (t) => {
  const [feature, journey] = ['clients/web/src/features/polls', 'e2e/journeys/a.ts'];
  const findings = (text: string) =>
    findingsIn(featureJourneys, { [`${feature}/a.ts`]: '', [journey]: text });
  t.same(findings("  tags({\n tier: 'ci',\n features: ['polls'],\n }),"), []);
  t.same(findings("  tags({ tier: 'nightly', features: ['polls'] }),"), [`${feature}:1`]);
  t.same(findings("  // tags({ tier: 'ci', features: ['polls'] }),"), [
    `${journey}:1`,
    `${feature}:1`,
  ]);
  t.same(findings("  tags({ tier: 'ci', features: ['polls', 'pols'] }),"), [`${journey}:1`]);
});

t.test('a comparison that a later level would break is found', async (t) => {
  const path = 'clients/core/src/a.ts';
  const lines = [
    'peer.level === 2',
    'peer.level < CLUSTER_VERSION',
    'peer.level >= 2',
    'level === 1',
  ];
  t.same(findingsIn(clusterVersionComparisons, { [path]: lines.join(';\n') }), [
    `${path}:1`,
    `${path}:2`,
  ]);
});

t.test('text in the JSX of the web client is found', async (t) => {
  const found = (jsx: string) =>
    findingsIn(jsxText, { 'clients/web/src/a.tsx': `const a = ${jsx};` }).length;
  const texts = [
    '<p>Hello</p>',
    '<>{a} left</>',
    '<img alt="A boat" />',
    "<Button label={a ? t('open') : 'Close'} />",
    "<p>{a && ' more' + b}</p>",
    '<p>{a.map((b) => <b title={`for all`} />)}</p>',
  ];
  for (const jsx of texts) t.equal(found(jsx), 1, jsx);
  t.equal(found(`<p className="soft">{a === 'b' && t('c')} · Rockpool <code>up</code></p>`), 0);
});

const importing = (specifier: string) => `import { x } from '${specifier}';\n`;

t.test('forbidden imports are found', async (t) => {
  const caught: [string, string][] = [
    ['protocol/src/a.ts', 'node:fs'],
    ['protocol/src/a.ts', '@rockpool/cluster'],
    ['cluster/src/core/a.ts', 'node:crypto'],
    ['cluster/src/core/a.ts', '../ports.ts'],
    ['cluster/src/a.ts', '@rockpool/protocol'],
    ['cluster/src/a.ts', 'classic-level'],
    ['stun/src/codec/a.ts', '../server.ts'],
    ['stun/src/codec/a.ts', 'node:crypto'],
    ['auth/src/a.ts', '@rockpool/cluster'],
    ['auth/src/a.ts', 'fastify'],
    ['server/src/directory/a.ts', '@rockpool/cluster'],
    ['server/src/directory/a.ts', '../commands/b.ts'],
    ['server/src/a.ts', '@rockpool/client-core'],
    ['server/src/a.ts', '../../cluster/src/core/raft.ts'],
    ['server/src/a.ts', '@rockpool/cluster/src/core/raft.ts'],
    ['server/src/a.ts', '@rockpool/cluster/testing'],
    ['clients/core/src/a.ts', 'react'],
    ['clients/core/src/a.ts', 'node:fs'],
    ['clients/web/src/a.tsx', '@rockpool/server'],
    ['clients/web/src/a.tsx', '../../core/src/client.ts'],
    ['e2e/a.ts', '../server/src/app.ts'],
    ['bench/src/a.ts', '../../stun/src/codec/message.ts'],
    ['nowhere/a.ts', 'tap'],
  ];
  for (const [path, specifier] of caught) {
    t.same(findingsIn(importDirections, { [path]: importing(specifier) }), [`${path}:1`], {
      path,
      specifier,
    });
  }
});

t.test('allowed imports are accepted', async (t) => {
  const passed: [string, string][] = [
    ['protocol/src/a.ts', 'cborg'],
    ['cluster/src/core/a.ts', './b.ts'],
    ['storage/src/a.ts', 'classic-level'],
    ['auth/src/a.ts', '@rockpool/protocol'],
    ['server/src/http/a.ts', '../commands/b.ts'],
    ['server/test/a.test.ts', '@rockpool/cluster/testing'],
    ['clients/web/src/a.tsx', '@rockpool/client-core'],
    ['bench/src/a.ts', '@rockpool/stun'],
    ['bench/src/a.ts', '@rockpool/protocol/testing'],
  ];
  for (const [path, specifier] of passed) {
    t.same(findingsIn(importDirections, { [path]: importing(specifier) }), [], { path, specifier });
  }
});

t.test('all forms of imports are recognised, except in comments and strings', async (t) => {
  const seen = [
    "import fs from 'node:fs';",
    "import type { Stats } from 'node:fs';",
    "import {\n  a,\n  b,\n} from 'node:fs';",
    "import 'node:fs';",
    "export { a } from 'node:fs';",
    "const fs = await import('node:fs');",
    `const text = \`it's \${1}\`; import fs from 'node:fs';`,
    "const quote = /['\"`]/; import fs from 'node:fs';",
  ];
  for (const text of seen) {
    t.equal(findingsIn(importDirections, { 'protocol/src/a.ts': text }).length, 1, text);
  }
  const prose = [
    "// import fs from 'node:fs'",
    "/* import fs from 'node:fs' */",
    'const text = "import fs from \'node:fs\'";',
  ];
  for (const text of prose) {
    t.same(findingsIn(importDirections, { 'protocol/src/a.ts': text }), [], text);
  }
});

t.test('circular imports between folders are found, also of types', async (t) => {
  const files = {
    'stun/src/index.ts': importing('./upper/a.ts'),
    'stun/src/upper/a.ts': importing('../lower/b.ts') + importing('../ports.ts'),
    'stun/src/upper/c.ts': importing('../lower/b.ts') + importing('./a.ts'),
    'stun/src/lower/b.ts': "import type { x } from '../ports.ts';\n",
    'stun/src/ports.ts': '',
    'stun/test/b.test.ts': importing('../src/lower/b.ts'),
  };
  t.same(findingsIn(importFolders, files), []);
  const back = { ...files, 'stun/src/ports.ts': "\nimport type { x } from './upper/c.ts';\n" };
  t.same(findingsIn(importFolders, back), ['stun/src/ports.ts:2']);
});

t.test('features that import each other are found', async (t) => {
  const files = {
    'clients/web/src/features/polls/a.ts': importing('../files/b.ts'),
    'clients/web/src/features/polls/c.ts': importing('../files/b.ts'),
    'clients/web/src/features/files/b.ts': importing('../polls/a.ts'),
  };
  t.same(findingsIn(importFolders, files), ['clients/web/src/features/files/b.ts:1']);
});

t.test('a failure that is dropped needs a reason', async (t) => {
  const path = 'clients/core/src/a.ts';
  for (const text of [
    'save().catch(() => {});',
    'await save().catch(() => undefined);',
    'try { save(); } catch {}',
  ]) {
    t.same(findingsIn(emptyCatches, { [path]: `start();\n${text}` }), [`${path}:2`], text);
    t.same(findingsIn(emptyCatches, { [path]: `// The caller reports it.\n${text}` }), [], text);
  }
  const inside = 'try {\n  save();\n} catch {\n  // The caller reports it.\n}';
  t.same(findingsIn(emptyCatches, { [path]: inside }), []);
});

t.test('clocks, randomness, timers and promises are found in pure folders only', async (t) => {
  const impure = [
    'const now = Date.now();',
    'const now = new Date();',
    'const chance = Math.random();',
    'setTimeout(run, 5);',
    'async function run() {}',
    'const later: Promise<void> = run();',
    'const now = performance.now();',
  ];
  const folders = ['cluster/src/core', 'stun/src/codec', 'server/src/directory', 'protocol/src'];
  for (const folder of folders) {
    for (const text of impure) {
      t.same(findingsIn(pureFolders, { [`${folder}/a.ts`]: text }), [`${folder}/a.ts:1`], {
        folder,
        text,
      });
    }
  }
  t.same(findingsIn(pureFolders, { 'server/src/a.ts': 'Date.now();' }), []);
  t.same(findingsIn(pureFolders, { 'protocol/src/a.ts': '// Math.random is not used\n' }), []);
});

t.test('database writes without sync are found', async (t) => {
  const path = 'storage/src/store.ts';
  const writing = (write: string) => ({ [path]: `${importing('classic-level')}${write}\n` });
  for (const write of [
    'await db.put(key, value);',
    'await db.batch(rows);',
    'await db.batch(rows, { sync: false });',
    'await batch.write();',
    'await batch._write({});',
    'await db.del(key, {});',
  ]) {
    t.same(findingsIn(durableWrites, writing(write)), [`${path}:2`], write);
  }
  for (const write of [
    'await db.batch(rows, { sync: true });',
    'const batch = db.batch(); batch.put(key, value); await batch.write({ sync: true });',
  ]) {
    t.same(findingsIn(durableWrites, writing(write)), [], write);
  }
});

t.test('a second file that uses the database, or one outside storage/, is found', async (t) => {
  const holder = importing('classic-level');
  t.same(findingsIn(durableWrites, { 'server/src/a.ts': holder }), ['server/src/a.ts:1']);
  t.same(
    findingsIn(durableWrites, {
      'storage/src/a.ts': holder,
      'storage/src/b.ts': holder,
      'cluster/test/c.test.ts': holder,
    }),
    ['storage/src/b.ts:1'],
  );
});

t.test('vague file names are found', async (t) => {
  const names = ['utils.ts', 'helpers.ts', 'CamelCase.ts', 'snake_case.ts'];
  for (const name of names)
    t.equal(findingsIn(fileName, { [`a/src/${name}`]: '' }).length, 1, name);
  t.same(findingsIn(fileName, { 'a/src/peer-frame.ts': '', 'a/test/x.test.ts': '' }), []);
});

t.test('forbidden text is found', async (t) => {
  const cases: [Rule, string, string][] = [
    [noStrayTests, 'a/test/a.test.ts', "t.only('x', run);"],
    [noStrayTests, 'a/test/a.test.ts', "t.skip('x', run);"],
    [noStrayTests, 'a/test/a.test.ts', "t.test('x', { skip: true }, run);"],
    [noStrayTests, 'a/test/a.test.ts', "t.test('x', { todo: 'later' });"],
    [noReminders, 'a/src/a.ts', `// ${'TO'}DO later`],
    [noReminders, 'docs/a.md', `${'FIX'}ME`],
    [noSilencers, 'a/src/a.ts', `// @${'ts'}-ignore`],
    [noSilencers, 'a/src/a.ts', `// ${'biome'}-ignore lint: because`],
    [noAbsolutePaths, 'docs/a.md', `see /${'home'}/somebody/rockpool`],
    [noAbsolutePaths, 'a/src/a.ts', `const path = '/${'tmp'}/x';`],
    [noAbsolutePaths, 'a/src/a.ts', `const path = '/${'tmp'}/rockpool-released-home/x';`],
  ];
  for (const [rule, path, text] of cases) {
    t.same(findingsIn(rule, { [path]: text }), [`${path}:1`], text);
  }
  t.same(findingsIn(noStrayTests, { 'a/test/a.test.ts': 'reader.skip(4);' }), []);
  t.same(findingsIn(noAbsolutePaths, { 'docs/a.md': 'GET /api/home/x, ./tmp/x' }), []);
  t.same(findingsIn(noAbsolutePaths, { 'a.ts': "'/tmp/rockpool-released-home'" }), []);
});

t.test('inexact and different versions and registry addresses are found', async (t) => {
  const asking = (version: string) => `{\n  "dependencies": {\n    "tap": "${version}"\n  }\n}\n`;
  for (const version of ['^1.0.0', '~1.0.0', '1.x', '*', 'latest', 'file:../tap']) {
    t.same(findingsIn(exactVersions, { 'package.json': asking(version) }), ['package.json:3'], {
      version,
    });
  }
  t.same(
    findingsIn(exactVersions, {
      'package.json': asking('1.0.0'),
      'a/package.json': asking('1.0.1'),
    }),
    ['a/package.json:3'],
  );
  const resolved = '{\n"resolved": "https://registry.example/tap.tgz"\n}';
  t.same(findingsIn(lockFile, { 'package-lock.json': resolved }), ['package-lock.json:2']);
});

t.test('a file that no tsconfig includes is found', async (t) => {
  const files = { 'a/tsconfig.json': '{ "include": ["src"] }', 'a/src/a.ts': '' };
  t.same(findingsIn(typeCheckCoverage, files), []);
  t.same(findingsIn(typeCheckCoverage, { ...files, 'a/main.ts': '' }), ['a/main.ts:1']);
});

t.test('protocol rules without a test, and unknown ids in tests, are found', async (t) => {
  const rule = (id: string, text = 'be kind') => `- **[${id}]** ${text}\n`;
  const test = (id: string) => `t.test('[${id}] peers are kind', run);\n`;
  const check = (document: string, tests: string) =>
    findingsIn(protocolRules, {
      'docs/internals/protocol.md': document,
      'a/test/a.test.ts': tests,
    });
  t.same(check(rule('SIG-1'), test('SIG-1')), []);
  t.same(check(rule('SIG-1') + rule('SIG-2'), test('SIG-1')), ['docs/internals/protocol.md:2']);
  t.same(check(rule('SIG-1'), test('SIG-1') + test('SIG-9')), ['a/test/a.test.ts:2']);
  t.same(check(rule('SIG-1'), `// [SIG-1]\n`), ['docs/internals/protocol.md:1']);
  t.same(check(rule('SIG-1', 'as [SIG-7] says'), test('SIG-1')), ['docs/internals/protocol.md:1']);
  t.same(check(rule('SIG-1') + rule('SIG-1'), test('SIG-1')), ['docs/internals/protocol.md:2']);
});

t.test('the page of errors has each code, and unused codes are found', async (t) => {
  const lost = { http: 404, close: 0, retry: 'never', message: 'Gone.', remedy: 'Ask.' };
  const full = { message: 'Full.', remedy: 'Make room.' };
  const disk = {
    path: 'a/src/disk.ts',
    title: 'Disk',
    isPrinted: false,
    errors: { DISK_FULL: full },
  };
  const table = {
    coded: { path: 'protocol/src/errors.ts', errors: { FILE_LOST: lost } },
    plain: [disk],
  };
  const page = renderErrorPage(table);
  t.match(page, '- `FILE_LOST` (404): Gone.');
  t.match(page, '- `DISK_FULL`: Full. Make room.');
  const printed = renderErrorPage({ ...table, plain: [{ ...disk, isPrinted: true }] });
  t.match(printed, '- `DISK_FULL`: Full.\n');
  const source = { 'protocol/src/errors.ts': 'export const ERRORS = {\n  FILE_LOST: {},\n};\n' };
  t.same(findingsIn(errorUse(table), source), ['protocol/src/errors.ts:2', 'a/src/disk.ts:1']);
  const raised = { ...source, 'a/src/a.ts': "fail('FILE_LOST'); fail('DISK_FULL')" };
  t.same(findingsIn(errorUse(table), raised), []);
});

t.test('the values on the page of limits have units', async (t) => {
  const source = `/** A frame
 * either way. */
export const FRAME_BYTES_MAX = 131072;
export const PROOF_LIFE_MAX_MS = 120000;
export const SLOTS = 65536;
`;
  const values = { FRAME_BYTES_MAX: 131_072, PROOF_LIFE_MAX_MS: 120_000, SLOTS: 65_536 };
  const page = renderLimitPage(source, values);
  t.match(page, '- `FRAME_BYTES_MAX`: 128 KiB. A frame either way.\n');
  t.match(page, '- `PROOF_LIFE_MAX_MS`: 2 min.\n');
  t.match(page, '- `SLOTS`: 65,536.\n');
});

t.test('broken links between documents are found', async (t) => {
  const files = { 'docs/adr/0001-a.md': '## Why', 'docs/b.md': '', 'README.md': '' };
  const links = (text: string) => findingsIn(documentLinks, { ...files, 'docs/c.md': text });
  for (const link of [
    'b.md',
    'adr/',
    './adr/0001-a.md#why',
    '../README.md',
    'https://x.example/y',
  ]) {
    t.same(links(`see [it](${link})`), [], link);
  }
  for (const link of ['a.md', 'adr/0002-b.md', '../docs2/']) {
    t.same(links(`see\n[it](${link})`), ['docs/c.md:2'], link);
  }
  t.same(links('<img alt="a" src="b.md">\n<img src="a.webp">'), ['docs/c.md:2']);
});

t.test('a link to a heading that does not exist is found', async (t) => {
  const page =
    '# `rockpool up`, and [more](c.md)\n## Größe\n## Twice\n## Twice\n```\n# code\n```\n';
  const links = (link: string) =>
    findingsIn(documentLinks, { 'b.md': page, 'c.md': `# Own\n[it](${link})` });
  for (const link of ['b.md#rockpool-up-and-more', 'b.md#größe', 'b.md#twice-1', '#own'])
    t.same(links(link), [], link);
  for (const link of ['b.md#own', 'b.md#code', 'b.md#twice-2', '#twice'])
    t.same(links(link), ['c.md:2'], link);
});

t.test('a page or heading that the source names and that does not exist is found', async (t) => {
  const pages = { 'docs/a/b.md': '## Lost data', 'deploy/README.md': '## Backup' };
  const named = (text: string) => findingsIn(namedPages, { ...pages, 'deploy/guard': text });
  for (const text of ['(docs/a/b.md, "Lost data").', 'follow "Backup" in deploy/README.md'])
    t.same(named(text), [], text);
  for (const text of [
    'see docs/b.md',
    '(docs/a/b.md, "Lost")',
    '(docs/a/b.md, \\"Lost\\")',
    'docs/a/b.md#lost',
    'follow "Loss" in deploy/README.md',
  ])
    t.same(named(text), ['deploy/guard:1'], text);
});

t.test('a quoted test that does not exist is found', async (t) => {
  const files = { 'a/test/b.test.ts': "t.test('[SIG-4] nobody gets in', run);\n// but a mouse\n" };
  const page = (text: string) => findingsIn(quotedTests, { ...files, 'docs/c.md': text });
  t.same(page('see [nobody gets in](../a/test/b.test.ts)'), []);
  t.same(page('see [nobody\ngets in](../a/test/b.test.ts)'), []);
  t.same(page('see\n[somebody gets in](../a/test/b.test.ts)'), ['docs/c.md:2']);
  t.same(page('see [but a mouse](../a/test/b.test.ts)'), ['docs/c.md:1']);
  t.same(page('see [nobody gets in](../a/test/c.test.ts)'), ['docs/c.md:1']);
});

t.test('unknown names and paths in documents are found', async (t) => {
  const code = { 'a/src/a.ts': 'export const FRAME_BYTES_MAX = 1;\n', 'tools/a.ts': 'OLD_NAME' };
  const page = (text: string) => findingsIn(documentNames, { ...code, 'docs/b.md': text });
  for (const fine of ['FRAME_BYTES_MAX', 'ES256', 'RFC-8949', 'a_b', '`a/src/gone.ts`']) {
    t.same(page(fine), [], fine);
  }
  t.same(page('x\n`OLD_NAME`'), ['docs/b.md:2']);
  t.same(page('`server/src/gone.ts` and `tools/a.ts`'), ['docs/b.md:1']);
  t.same(page('`server/src/`'), ['docs/b.md:1']);
});

t.test('row kinds and labels that the privacy page omits are found', async (t) => {
  const files = {
    'server/src/directory/keys.ts': 'export const KEY_PREFIXES = {\n  user: 0x75,\n} as const;\n',
    'cluster/src/format/store-key.ts': 'export const KEY_KIND = {\n  row: 0x20,\n} as const;\n',
    'server/src/observability/metrics.ts':
      "x({ labelNames: ['code'] }); gauge('a', 'b', ['peer']);\n",
  };
  const user = '| `u` `user` | who | why | how long |\n';
  const row = '| `0x20` `row` | what | why | how long |\n';
  const labels = 'Their labels are `code` and `peer`; none is a person.\n';
  const check = (page: string) =>
    findingsIn(privacyPage, { ...files, 'docs/internals/stored-on-servers.md': page });
  t.same(check(user + row + labels), []);
  t.same(check(user + labels), ['docs/internals/stored-on-servers.md:1'], 'a missing row');
  t.same(
    check(`${user}${user}${row}${labels}`),
    ['docs/internals/stored-on-servers.md:1'],
    'a row twice',
  );
  t.same(check(`${user}${row}${row.replace('0x20', '0x21')}${labels}`), [
    'docs/internals/stored-on-servers.md:3',
  ]);
  t.same(check(`${user}${row.replace(' | how long', '')}${labels}`), [
    'docs/internals/stored-on-servers.md:2',
  ]);
  t.same(check(user + row + labels.replace('peer', 'user')).length, 2, 'another label');
  t.same(findingsIn(privacyPage, files), ['docs/internals/stored-on-servers.md:1']);
});

t.test('a selector may not match most of the page after :has()', (t) => {
  const path = 'clients/web/src/a.css';
  const lines = [
    '.a:has(> .b) > :not(.c),',
    '.a:has(.b) .c > span {',
    '.a:not(:has(.b, .c)) .d {',
    'body:has(> .b) {',
    '@media print {',
    '  body:has(> .b) > :not(.b) {',
    '}',
  ];
  t.same(findingsIn(hasSelectors, { [path]: lines.join('\n') }), [`${path}:1`, `${path}:2`]);
  t.end();
});

t.test('a field of a feature is found in the shell', async (t) => {
  const path = 'clients/web/src/shell/a.ts';
  const lines = ['pool?.quiz', 'const { id, quiz = [] } = pool', "t('a.quiz')", 'pool.quizzes'];
  const files = {
    'clients/core/src/features/quiz/api.ts':
      "declare module '../../view/pool.ts' {\n  interface PoolView {\n    readonly quiz?: Quiz;\n  }\n}",
    'clients/web/src/features/quiz/a.ts': 'pool.quiz',
    [path]: lines.join(';\n'),
  };
  t.same(findingsIn(shellFields, files), [`${path}:1`, `${path}:2`]);
});

t.test('a feature that imports the pool’s instance is found', async (t) => {
  const path = 'clients/core/src/features/quiz/quiz.ts';
  const text =
    "'../../pool/open-pool.ts';\n'../../pool/pool-instance.ts';\nlet engine: EngineContext;";
  const files = { [path]: text, 'clients/core/src/engine/a.ts': text };
  t.same(findingsIn(narrowPools, files), [`${path}:2`, `${path}:3`]);
});
