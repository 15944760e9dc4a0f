// The forms in which a command is declared, such as `pause|delete ID… [--from]`.

import type { OptionDeclarations } from './command.ts';

const OPTION = /--([a-z][a-z-]*)/g;
const ACTIONS = /^\[?([a-z][a-z|-]*)\]?$/;

export interface Form {
  readonly text: string;
  /** The words with which it may begin. */
  readonly actions: readonly string[];
  /** The arguments after that word. An optional one is in brackets, and one with `…` can be repeated. */
  readonly takes: readonly string[];
  readonly options: readonly string[];
}

export function readForm(text: string, declared: OptionDeclarations): Form {
  const options = Array.from(text.matchAll(OPTION), ([, name = '']) => name);
  const unknown = options.find((name) => !Object.hasOwn(declared, name));
  if (unknown !== undefined) throw new Error(`--${unknown} in "${text}" is not declared`);
  // What follows `<` is a redirection of the shell.
  const words = text
    .replace(/<.*/, '')
    .split(' ')
    .filter((it) => /\w|^\[-\]$/.test(it) && !it.includes('--'));
  const actions = ACTIONS.exec(words[0] ?? '')?.[1]?.split('|') ?? [];
  const takes = words.slice(actions.length > 0 ? 1 : 0).map((word) => {
    const name = word.replace(/[[\]]/g, '');
    return word.startsWith('[') ? `[${name}]` : name;
  });
  return { text, actions, takes, options };
}

export function synopsisOf({ text }: Form, declared: OptionDeclarations): string {
  return text.replace(OPTION, (option, name: string) => {
    const value = declared[name]?.value;
    return value === undefined ? option : `${option} ${value}`;
  });
}

export function actionsOf(forms: readonly Form[]): readonly string[] {
  return [...new Set(forms.flatMap(({ actions }) => actions))];
}

/** The names of the arguments, for completion. The first is the choice of all actions, if there are any. */
export function argumentsOf(forms: readonly Form[]): readonly string[] {
  const all = forms.flatMap(({ takes }) => takes.map((it) => it.replace(/[[\]…]/g, '')));
  const names = [...new Set(all)].filter((name) => name !== '-');
  const actions = actionsOf(forms);
  if (actions.length === 0) return names;
  // Their places differ between the forms, so only those count that a shell can complete.
  const known = names.filter((name) => /^(FILE|DIR)$|\|/.test(name));
  return [actions.join('|'), ...(known.length > 0 ? known : names)];
}
