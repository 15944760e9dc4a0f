// What the scripts for the shells know about a command.

import type { Subcommand } from '../command.ts';

/** What the user types for an option or an argument. */
export interface Value {
  /** As in the help, such as DIR. */
  readonly name: string;
  readonly kind: 'file' | 'directory' | 'choice' | 'other';
  /** Only for the kind `choice`. */
  readonly choices: readonly string[];
}

interface Option {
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

export function wordsOf({ name, summary, takes }: Subcommand): CommandWords {
  const options = Object.entries(takes?.options ?? {}).map(([option, { value, help }]) => ({
    name: `--${option}`,
    // Shells show one short line for each option.
    summary: help.split(/;| \(|\. /, 1)[0] ?? '',
    value: value === undefined ? undefined : valueNamed(value),
  }));
  return { name, summary, options, arguments: takes?.arguments.map(valueNamed) ?? [] };
}

function valueNamed(name: string): Value {
  if (name.includes('|')) return { name, kind: 'choice', choices: name.split('|') };
  const kind = name === 'FILE' ? 'file' : name === 'DIR' ? 'directory' : 'other';
  return { name, kind, choices: [] };
}
