// The input and output of repository rules. A rule is a pure function of the files, so that tests can pass invalid ones.
// Only readRepository() reads the disk.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** One text file, its path relative to the repository's root with forward slashes. */
export interface RepositoryFile {
  readonly path: string;
  readonly text: string;
}

/** One violation of a rule, and how to correct it. */
export interface Finding {
  readonly path: string;
  readonly line: number;
  readonly what: string;
  readonly remedy: string;
}

/** A rule of the repository. */
export interface Rule {
  /** States what the rule requires. */
  readonly name: string;
  check(files: readonly RepositoryFile[]): Finding[];
}

const TEXT_FILE =
  /(^|\/)(Dockerfile|Caddyfile|LICENSE|run|install|apply|guard|start|\.gitignore|\.npmrc|\.taprc|\.dockerignore)$|\.(ts|tsx|cts|mts|js|cjs|mjs|json|md|css|html|svg|txt|sh|yml|yaml|service|env|caddy|tpl)$/;
/** Documents link to these, so they are listed, without their content. */
const PICTURE = /^docs\/.*\.(webp|png)$/;

/** Reads all text files that .gitignore does not exclude. */
export function readRepository(root: string): RepositoryFile[] {
  const ignored = ignoredNames(readFileSync(join(root, '.gitignore'), 'utf8'));
  const files: RepositoryFile[] = [];
  const walk = (directory: string): void => {
    for (const entry of readdirSync(join(root, directory), { withFileTypes: true })) {
      if (entry.name === '.git' || ignored(entry.name)) continue;
      const path = directory === '' ? entry.name : `${directory}/${entry.name}`;
      if (entry.isDirectory()) walk(path);
      else if (entry.isFile() && TEXT_FILE.test(path)) {
        files.push({ path, text: readFileSync(join(root, path), 'utf8') });
      } else if (PICTURE.test(path)) files.push({ path, text: '' });
    }
  };
  walk('');
  return files.sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** Supports only the two forms in our .gitignore: `name/` and `*.ending`. */
function ignoredNames(gitignore: string): (name: string) => boolean {
  const lines = gitignore.split('\n').map((line) => line.trim());
  const names = new Set(
    lines.filter((line) => line.endsWith('/')).map((line) => line.slice(0, -1)),
  );
  const endings = lines.filter((line) => line.startsWith('*.')).map((line) => line.slice(1));
  return (name) => names.has(name) || endings.some((ending) => name.endsWith(ending));
}

/** Formats a finding like a compiler error. */
export function formatFinding(finding: Finding): string {
  return `${finding.path}:${finding.line}: ${finding.what}\n    ${finding.remedy}`;
}

export function isTypeScript(path: string): boolean {
  return /\.(ts|tsx)$/.test(path);
}

/** Whether only tests and benchmarks use the file. */
export function isTestCode(path: string): boolean {
  return /(^|\/)(test|testing)\//.test(path) || /^(bench|e2e|tools\/mutants)\//.test(path);
}
