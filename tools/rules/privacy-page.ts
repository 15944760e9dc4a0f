// Checks that docs/internals/stored-on-servers.md lists everything that servers store and count, by comparing it with
// the tables of row keys and the labels of the metrics.
import type { Finding, RepositoryFile, Rule } from './repository.ts';
import { lineAt, viewsOf } from './source-text.ts';

const PAGE = 'docs/internals/stored-on-servers.md';
const DIRECTORY = 'server/src/directory/keys.ts';
const STORE = 'cluster/src/format/store-key.ts';
const METRICS = 'server/src/observability/';
const CELLS = 4;

/** One kind of stored row. */
interface RowKind {
  /** `u` for a printable key prefix, or `0x10`. */
  readonly prefix: string;
  readonly name: string;
  readonly path: string;
}

export const privacyPage: Rule = {
  name: 'docs/internals/stored-on-servers.md lists everything that servers store and count',
  check: (files) => {
    const textOf = (path: string) => files.find((file) => file.path === path)?.text ?? '';
    const page = files.find((file) => file.path === PAGE);
    if (page === undefined) return [finding(1, 'is missing')];
    const stored = [
      ...entries(DIRECTORY, textOf(DIRECTORY), 'KEY_PREFIXES', (byte) => String.fromCharCode(byte)),
      ...entries(STORE, textOf(STORE), 'KEY_KIND', (byte) => hex(byte)),
    ];
    const metrics = files.filter(({ path }) => path.startsWith(METRICS));
    return [...rowFindings(page, stored), ...labelFindings(page, metrics)];
  },
};

function rowFindings(page: RepositoryFile, stored: readonly RowKind[]): Finding[] {
  const rows = [...page.text.matchAll(/^\| `([^`]+)` `([^`]+)` \|(.*)\|$/gm)].map((match) => ({
    prefix: match[1] ?? '',
    name: match[2] ?? '',
    cells: (match[3] ?? '').split(' | ').length + 1,
    line: lineAt(page.text, match.index + 1),
  }));
  const same = (a: { prefix: string; name: string }) => (b: { prefix: string; name: string }) =>
    a.prefix === b.prefix && a.name === b.name;
  return [
    ...stored
      .filter((one) => rows.filter(same(one)).length !== 1)
      .map(({ prefix, name, path }) => {
        return finding(1, `needs one table row for \`${prefix}\` \`${name}\` (${path})`);
      }),
    ...rows
      .filter((row) => !stored.some(same(row)))
      .map(({ line, name }) => finding(line, `no stored row has the key ${name}`)),
    ...rows
      .filter(({ cells }) => cells !== CELLS)
      .map(({ line, name }) => finding(line, `${name} needs the columns what, why and how long`)),
  ];
}

function labelFindings(page: RepositoryFile, metrics: readonly RepositoryFile[]): Finding[] {
  const code = metrics.map(({ text }) => viewsOf(text).withStrings).join('\n');
  const lists = [...code.matchAll(/(?:labelNames: |',\s+)\[([^\]]*)\]/g)].map(
    ([, list = '']) => list,
  );
  const used = new Set(
    lists.flatMap((list) => [...list.matchAll(/'([a-z]+)'/g)].map(([, l]) => l)),
  );
  const sentence = /Their labels are ([^;]*);/.exec(page.text);
  const line = lineAt(page.text, (sentence?.index ?? 0) + 1);
  const named = new Set([...(sentence?.[1] ?? '').matchAll(/`([a-z]+)`/g)].map(([, l]) => l));
  return [
    ...[...used]
      .filter((label) => !named.has(label))
      .map((label) => finding(line, `the metric label ${label} is missing`)),
    ...[...named]
      .filter((label) => !used.has(label))
      .map((label) => finding(line, `no metric has the label ${label}`)),
  ];
}

/** Finds the entries `name: 0x75` of a table in the source. */
function entries(
  path: string,
  source: string,
  table: string,
  prefixOf: (byte: number) => string,
): RowKind[] {
  const code = viewsOf(source).code;
  const start = code.indexOf(`const ${table} = {`);
  const body = start < 0 ? '' : code.slice(start, code.indexOf('}', start));
  return [...body.matchAll(/(\w+): 0x([0-9a-f]{2})\b/g)].map(([, name = '', byte = '']) => {
    return { name, prefix: prefixOf(Number.parseInt(byte, 16)), path };
  });
}

function hex(byte: number): string {
  return `0x${byte.toString(16).padStart(2, '0')}`;
}

function finding(line: number, what: string): Finding {
  const remedy =
    'explain in docs/internals/stored-on-servers.md what is stored, why, and for how long';
  return { path: PAGE, line, what, remedy };
}
