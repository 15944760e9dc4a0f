// [FOLD-29] Decides which paths a set of `.gitignore` files excludes.

import { ancestorsOf, childOf, nameOf } from '@rockpool/client-core/folder-paths';
import ignore from 'ignore';
import { decodeIgnoreRules } from './ignore-text.ts';

export const GITIGNORE = '.gitignore';
const IN_GIT = /(?:^|\/)\.git(?:\/|$)/i;

/** Maps each directory to the patterns of its `.gitignore` file. */
export type Patterns = ReadonlyMap<string, readonly string[]>;

export function isGitignore(path: string): boolean {
  return nameOf(path) === GITIGNORE;
}

/**
 * Accepts any bytes, as git does, because a comment in Latin-1 or a line appended by PowerShell must not invalidate the
 * other rules.
 */
export function patternsIn(bytes: Uint8Array): readonly string[] {
  const text = decodeIgnoreRules(bytes) ?? new TextDecoder().decode(bytes).replaceAll('\0', '');
  return text
    .normalize('NFC')
    .split(/[\r\n]/)
    .map((line) => line.replace(/(?<![\\ ]) +$/, ''))
    .filter((line) => !/^(?:#|!?\/?$)/.test(line) && isWellFormed(line));
}

/** The `ignore` library throws on some malformed patterns, whereas git treats such patterns as matching nothing. */
function isWellFormed(pattern: string): boolean {
  try {
    matcherOf([pattern.replace(/^!/, '')]).test('a');
    return true;
  } catch {
    return false;
  }
}

function matcherOf(patterns: readonly string[]): ignore.Ignore {
  return ignore({ ignorecase: false, allowRelativePaths: true }).add(patterns);
}

/** Rewrites a pattern from a subdirectory so that the pattern has the same meaning at the top of the folder. */
function fromTop(directory: string, pattern: string): string {
  if (directory === '') return pattern;
  const sign = pattern.startsWith('!') ? '!' : '';
  const body = pattern.slice(sign.length);
  const below = body.slice(0, -1).includes('/') ? body.replace(/^\//, '') : `**/${body}`;
  const literal = directory.normalize('NFC').replace(/[*[\\]/g, '\\$&');
  return `${sign}/${literal}/${below}`;
}

export class GitRules {
  readonly patterns: Patterns;
  /** Caches the matchers, keyed by the innermost directory that has patterns. */
  readonly #matchers = new Map<string, ignore.Ignore>();

  constructor(patterns: Patterns = new Map()) {
    this.patterns = patterns;
  }

  /** Returns rules in which the directory has the given patterns. Passing undefined removes the directory's `.gitignore`. */
  with(directory: string, patterns: readonly string[] | undefined): GitRules {
    const all = new Map(this.patterns);
    if (patterns === undefined) all.delete(directory);
    else all.set(directory, patterns);
    return new GitRules(all);
  }

  /** A `.gitignore` file is excluded only if its directory is excluded, because the other computers need the file's rules. */
  ignores(path: string, isFolder: boolean): boolean {
    if (IN_GIT.test(path)) return true;
    if (this.patterns.size === 0 || path === '') return false;
    const ancestors = ancestorsOf(path);
    if (!isFolder && isGitignore(path)) return this.ignores(ancestors[0] ?? '', true);
    const directories = [...ancestors, ''].filter((it) => this.patterns.has(it));
    const [innermost] = directories;
    if (innermost === undefined) return false;
    const matcher =
      this.#matchers.get(innermost) ??
      matcherOf(directories.reverse().flatMap((at) => this.#of(at).map((it) => fromTop(at, it))));
    this.#matchers.set(innermost, matcher);
    return matcher.ignores((isFolder ? childOf(path, '') : path).normalize('NFC'));
  }

  /**
   * Returns the directories whose rules in `next` may exclude fewer paths. Adding a pattern or dropping an exception
   * never loosens the rules.
   */
  loosenedIn(next: GitRules): readonly string[] {
    return [...new Set([...this.patterns.keys(), ...next.patterns.keys()])].filter((directory) => {
      const [before, after] = [this.#of(directory), next.#of(directory)];
      if (before === after) return false;
      const [had, has] = [new Set(before), new Set(after)];
      const kept = before.filter((it) => !it.startsWith('!') || has.has(it));
      const known = after.filter((it) => it.startsWith('!') || had.has(it));
      return kept.join('\n') !== known.join('\n');
    });
  }

  #of(directory: string): readonly string[] {
    return this.patterns.get(directory) ?? [];
  }
}
