// Makes a command from one declaration. How its arguments are parsed, its help and its completion all follow from that.

import {
  type CommandContext,
  type OptionDeclarations,
  type Subcommand,
  UsageError,
} from './command.ts';
import { actionsOf, argumentsOf, type Form, readForm, synopsisOf } from './forms.ts';
import { type OptionValues, readDeclared } from './read-options.ts';

const COLUMNS = 120;
/** A longer name has its explanation right behind it, so that it does not push all others to the right. */
const NAME_COLUMNS_MAX = 24;

export interface CommandInput<Options extends OptionDeclarations> extends CommandContext {
  readonly options: OptionValues<Options>;
  readonly positionals: readonly string[];
  /**
   * For a command whose forms begin with an action: returns the action that was typed and its arguments, and throws UsageError
   * if they or the options do not fit its form. An option that no form names, or that is in `shared`, fits all of them.
   */
  action(
    initial: string,
    shared?: readonly (keyof Options)[],
  ): [action: string, ...given: string[]];
}

export interface CommandDeclaration<Options extends OptionDeclarations>
  extends Pick<Subcommand, 'name' | 'summary' | 'isFor'> {
  /** What may follow the name, such as `get ID… [--into]`. The help adds the value of each option. FILE and DIR complete as paths. */
  readonly forms: readonly string[];
  /** A paragraph before the explanations. */
  readonly about?: string;
  /** Explains actions and arguments, by name. */
  readonly terms?: Readonly<Record<string, string>>;
  readonly options?: Options;
  /** A paragraph after the explanations. */
  readonly notes?: string;
  /** Resolves to the exit code. Throws UsageError for invalid arguments. */
  run(input: CommandInput<Options>): Promise<number>;
}

export function command<const Options extends OptionDeclarations = Record<never, never>>(
  declaration: CommandDeclaration<Options>,
): Subcommand {
  const { name, summary, isFor, about, terms = {}, options = {} as Options, notes } = declaration;
  const forms = declaration.forms.map((text) => readForm(text, options));
  const explained = Object.entries(options).map(([option, { value, help }]): [string, string] => {
    return [value === undefined ? `--${option}` : `--${option} ${value}`, help];
  });
  const synopses = forms.map((form) =>
    wrapped(`rockpool ${name} `, synopsisOf(form, options), / (?=\[)/),
  );
  const paragraphs = [
    synopses.join('\n'),
    about,
    table([...Object.entries(terms), ...explained]),
    notes,
  ];
  const takesArguments = forms.some(({ actions, takes }) => actions.length + takes.length > 0);
  return {
    ...{ name, summary, ...(isFor && { isFor }) },
    usage: paragraphs.filter(Boolean).join('\n\n'),
    takes: { options, arguments: argumentsOf(forms) },
    async run(context) {
      const { values, positionals } = readDeclared(context.args, options, takesArguments);
      const action: CommandInput<Options>['action'] = (initial, shared = []) => {
        const [word = initial, ...given] = positionals;
        const named = Object.keys(values).filter((option) => !shared.includes(option));
        checkAction(`rockpool ${name}`, forms, { word, given, named });
        return [word, ...given];
      };
      return declaration.run({ ...context, options: values, positionals, action });
    },
  };
}

function checkAction(
  start: string,
  forms: readonly Form[],
  { word, given, named }: { word: string; given: readonly string[]; named: readonly string[] },
): void {
  const form = forms.find(({ actions }) => actions.includes(word));
  if (form === undefined) throw new UsageError(`${start} takes ${actionsOf(forms).join(', ')}`);
  const { takes } = form;
  const isTooFew = given.length < takes.filter((it) => !it.startsWith('[')).length;
  const isTooMany = given.length > takes.length && !takes.at(-1)?.includes('…');
  if (isTooFew || isTooMany) {
    throw new UsageError(`${start} ${word} takes ${takes.join(' ') || 'no argument'}`);
  }
  const isOfOtherForm = (option: string) =>
    !form.options.includes(option) && forms.some(({ options }) => options.includes(option));
  const wrong = named.find(isOfOtherForm);
  if (wrong !== undefined) throw new UsageError(`${start} ${word} has no option --${wrong}`);
}

function table(rows: readonly (readonly [name: string, text: string])[]): string {
  const widths = rows.map(([name]) => name.length).filter((it) => it <= NAME_COLUMNS_MAX);
  const columns = Math.max(0, ...widths);
  return rows.map(([name, text]) => wrapped(`  ${name.padEnd(columns)}  `, text, ' ')).join('\n');
}

/** Later lines are indented as far as the first. */
function wrapped(start: string, text: string, gap: string | RegExp): string {
  const [first = '', ...words] = text.split(gap);
  const lines: string[] = [];
  let line = start + first;
  for (const word of words) {
    const fits = line.length + 1 + word.length <= COLUMNS;
    if (!fits) lines.push(line);
    line = fits ? `${line} ${word}` : ' '.repeat(start.length) + word;
  }
  return [...lines, line.trimEnd()].join('\n');
}
