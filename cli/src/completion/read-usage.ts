// Reads from the usage text of a command which options and arguments it takes, so that completion knows what the help says.

import type { Subcommand } from '../command.ts';

/** What the user types for an option or an argument. */
export interface Value {
  /** As in the usage text, such as DIR. */
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'choice' | 'other';
  /** Only for the kind `choice`. */
  readonly choices: readonly string[];
}

export interface Option {
  /** With its dashes. */
  readonly name: string;
  readonly summary: string;
  /** Undefined for an option that is only switched on. */
  readonly value: Value | undefined;
}

export interface CommandWords {
  readonly name: string;
  readonly summary: string;
  readonly options: readonly Option[];
  readonly arguments: readonly Value[];
}

/** An option in the first lines of a usage text, as in `[--data DIR] [--json]`. */
const OPTION = /(--[a-z][a-z-]*)(?: ((?!-)[^\s[\]]+))?/g;
/** The first argument of one of several forms of a command, as in `rockpool files pause|delete ID`. */
const ACTION = /^rockpool \S+ \[?([a-z][a-z|-]*)/gm;
/** The line that explains an option, as in `  --data DIR  the data directory`. */
const EXPLANATION = /^ {2}(--[a-z][a-z-]*)(?: ([A-Z]\S*|\w+\|\S+))? +(.+)/;

export function readUsage({ name, summary, usage }: Subcommand): CommandWords {
  const [synopsis = '', ...explanations] = usage.split('\n\n');
  const options = new Map<string, Option>();
  for (const [, option = '', value] of synopsis.matchAll(OPTION)) {
    options.set(option, { name: option, summary: '', value: valueNamed(value) });
  }
  for (const line of explanations.join('\n').split('\n')) {
    const [, option, value, text = ''] = EXPLANATION.exec(line) ?? [];
    if (option === undefined) continue;
    const known = options.get(option)?.value;
    options.set(option, {
      name: option,
      summary: firstPart(text),
      value: known ?? valueNamed(value),
    });
  }
  return { name, summary, options: [...options.values()], arguments: argumentsIn(synopsis) };
}

/** What remains of the synopsis without the command, its options and the redirections of the shell. */
function argumentsIn(synopsis: string): readonly Value[] {
  const words = synopsis
    .replace(/^rockpool \S+|<.*$/gm, '')
    .replace(OPTION, '')
    .split(/[\s[\]]+/)
    .filter((word) => /\w/.test(word));
  const values = [...new Set(words.map((word) => word.replace('…', '')))].flatMap((word) => {
    return valueNamed(word) ?? [];
  });
  const actions = Array.from(synopsis.matchAll(ACTION), ([, names = '']) => names);
  if (new Set(actions).size < 2) return values;
  const choices = [...new Set(actions.flatMap((names) => names.split('|')))];
  const others = values.filter(({ name }) => !actions.includes(name));
  // Their places differ between the forms, so those that a shell can complete come first.
  const known = others.filter(({ kind }) => kind !== 'other');
  return [{ name: 'ACTION', kind: 'choice', choices }, ...(known.length > 0 ? known : others)];
}

function valueNamed(name: string | undefined): Value | undefined {
  if (name === undefined) return undefined;
  if (name.includes('|')) return { name, kind: 'choice', choices: name.split('|') };
  const kind = name === 'FILE' ? 'file' : name === 'DIR' ? 'directory' : 'other';
  return { name, kind, choices: [] };
}

/** Shells show one short line for each option. */
function firstPart(text: string): string {
  return text.split(/;| \(/, 1)[0]?.trim() ?? '';
}
