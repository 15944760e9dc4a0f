// Finds circular imports between the folders of a package. A file directly in src/ counts as a folder, and so does each
// feature. Type imports count too, because a reader has to follow them as well.
import { importsOf, resolveRelative } from './imports.ts';
import { type Finding, isTypeScript, type RepositoryFile, type Rule } from './repository.ts';

type Location = Pick<Finding, 'path' | 'line'>;

/** All imports from one folder to another. */
interface FolderImport {
  readonly from: string;
  readonly to: string;
  readonly imports: readonly Location[];
}

const FOLDER = /^(.+\/src)\/(?:features\/)?[^/]+/;

export const importFolders: Rule = {
  name: 'no circular imports between the folders of a package',
  check: (files) => {
    const oneWay: FolderImport[] = [];
    const findings: Finding[] = [];
    for (const edge of folderImports(files)) {
      const back = pathBetween(oneWay, edge.to, edge.from);
      if (back === undefined) oneWay.push(edge);
      else
        findings.push(...edge.imports.map((location) => violation(location, [edge.from, ...back])));
    }
    return findings;
  },
};

/** Sorted by number of imports, so that of two folders that import each other, the direction with fewer imports is reported. */
function folderImports(files: readonly RepositoryFile[]): FolderImport[] {
  const edges = new Map<string, FolderImport>();
  for (const file of files.filter(({ path }) => isTypeScript(path))) {
    for (const { specifier, line } of importsOf(file)) {
      const [from, source] = FOLDER.exec(file.path) ?? [];
      const [to, target] = FOLDER.exec(resolveRelative(file.path, specifier) ?? '') ?? [];
      if (from === undefined || to === undefined || from === to || source !== target) continue;
      const key = `${from} ${to}`;
      const imports = [...(edges.get(key)?.imports ?? []), { path: file.path, line }];
      edges.set(key, { from, to, imports });
    }
  }
  return [...edges.values()].sort((a, b) => b.imports.length - a.imports.length);
}

/** The folders from `from` to `to`, both included; undefined if `from` does not import `to`, even indirectly. */
function pathBetween(
  edges: readonly FolderImport[],
  from: string,
  to: string,
  seen = new Set<string>(),
): readonly string[] | undefined {
  if (from === to) return [to];
  if (seen.has(from)) return undefined;
  seen.add(from);
  for (const edge of edges.filter((each) => each.from === from)) {
    const rest = pathBetween(edges, edge.to, to, seen);
    if (rest !== undefined) return [from, ...rest];
  }
  return undefined;
}

function violation(location: Location, cycle: readonly string[]): Finding {
  return {
    ...location,
    what: `folders that import each other: ${cycle.join(' -> ')}`,
    remedy: 'move the shared code into the imported folder, or into a new one',
  };
}
