// Text that no file of this repository may contain. The patterns are concatenated, so that they do not match this file.
import {
  type Finding,
  isTestCode,
  isTypeScript,
  type RepositoryFile,
  type Rule,
} from './repository.ts';
import { lineAt, viewsOf } from './source-text.ts';

const REMINDER = new RegExp(`\\b(TO${'DO'}|FIX${'ME'}|XX${'X'}|HA${'CK'})\\b`, 'g');
const SILENCER = new RegExp(`@${'ts'}-(ignore|nocheck|expect-error)|${'biome'}-ignore`, 'g');
const ABSOLUTE_PATH = /(?<![A-Za-z0-9_.$}])\/(root|home|tmp)\/[a-z]/g;
/** The one exception, as a whole string literal: released data contains this path, so it is the same on every machine. */
const RELEASED_HOME = "'/tmp/rockpool-released-home'";
const STRAY_TEST =
  /\b(t|test|it|describe|suite)\s*\.\s*(only|skip|todo)\b|[{,]\s*(only|skip|todo)\s*:/g;

/** Biome's rules for tests do not detect tap's `t.skip` and `{ skip: true }`. */
export const noStrayTests: Rule = {
  name: 'no test is skipped or run alone',
  check: (files) =>
    inCode(
      files.filter((file) => typeScript(file) && isTestCode(file.path)),
      STRAY_TEST,
      'this skips tests',
      'run every test, or delete it',
    ),
};

export const noReminders: Rule = {
  name: 'no reminders of unfinished work',
  check: (files) =>
    inText(ownText(files), REMINDER, 'a reminder', 'do the work now, or open an issue'),
};

export const noSilencers: Rule = {
  name: 'no comment disables a check of the compiler or the linter',
  check: (files) =>
    inText(files.filter(typeScript), SILENCER, 'a disabled check', 'correct the code instead'),
};

export const noAbsolutePaths: Rule = {
  name: 'no file contains an absolute path of a developer’s machine',
  check: (files) =>
    inText(
      ownText(files).map((file) => ({ ...file, text: file.text.replaceAll(RELEASED_HOME, '') })),
      ABSOLUTE_PATH,
      'an absolute path of a developer’s machine',
      'use a relative path, or read it from the environment',
    ),
};

function typeScript(file: RepositoryFile): boolean {
  return isTypeScript(file.path);
}

/** Without files that were not written for this project. */
function ownText(files: readonly RepositoryFile[]): RepositoryFile[] {
  return files.filter((file) => !['LICENSE', 'package-lock.json'].includes(file.path));
}

function inText(
  files: readonly RepositoryFile[],
  pattern: RegExp,
  what: string,
  remedy: string,
): Finding[] {
  return files.flatMap((file) => matches(file.path, file.text, pattern, what, remedy));
}

function inCode(
  files: readonly RepositoryFile[],
  pattern: RegExp,
  what: string,
  remedy: string,
): Finding[] {
  return files.flatMap((file) =>
    matches(file.path, viewsOf(file.text).code, pattern, what, remedy),
  );
}

function matches(
  path: string,
  text: string,
  pattern: RegExp,
  what: string,
  remedy: string,
): Finding[] {
  return [...text.matchAll(pattern)].map((match) => ({
    path,
    line: lineAt(text, match.index),
    what: `${what}: ${match[0].trim()}`,
    remedy,
  }));
}
