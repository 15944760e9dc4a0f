// Runs the subcommand that the arguments name, or prints help. Exit codes: 0 success, 1 failure, 2 invalid arguments.

import { type CommandContext, type CommandGroup, type Subcommand, UsageError } from './command.ts';

/** Loads a group of commands on demand, so that commands of other groups start fast. */
export type GroupLoader = () => Promise<CommandGroup>;

export async function runCli(
  loaders: readonly GroupLoader[],
  context: CommandContext,
  version = 'of unknown version',
): Promise<number> {
  const { terminal } = context;
  const [first = 'help', ...rest] = context.args;
  if (VERSION_WORDS.has(first)) {
    terminal.out(`rockpool ${version}`);
    return 0;
  }
  const isHelp = HELP_WORDS.has(first);
  const [name = '', ...args] = isHelp ? [...rest.slice(0, 1), '--help'] : [first, ...rest];
  const groups: CommandGroup[] = [];
  const named: Subcommand[] = [];
  for (const load of loaders) {
    const group = await load();
    groups.push(group);
    const found = group.commands.find((candidate) => candidate.name === name);
    if (found === undefined) continue;
    named.push(found);
    if (found.isFor === undefined || (!asksForHelp(args) && found.isFor(args))) break;
  }
  const chosen = named.at(-1);
  if (chosen !== undefined && asksForHelp(args)) {
    terminal.out(named.map(({ summary, usage }) => `${summary}\n\n${usage}`).join('\n\n\n'));
    return 0;
  }
  if (chosen !== undefined) return runOne(chosen, { ...context, args });
  if (HELP_WORDS.has(name) || VERSION_WORDS.has(name)) {
    terminal.out(helpText(groups));
    return 0;
  }
  const ofTopic = groups.find(({ topic }) => topic?.name === name);
  if (ofTopic !== undefined && asksForHelp(args)) {
    const { topic: _, ...group } = ofTopic;
    terminal.out(helpText([group]));
    return 0;
  }
  const known = groups.flatMap(({ commands }) => commands.map((command) => command.name));
  terminal.error(unknownCommand(name, known));
  return 2;
}

const HELP_WORDS: ReadonlySet<string> = new Set(['help', '--help', '-h']);
const VERSION_WORDS: ReadonlySet<string> = new Set(['version', '--version', '-V', '-v']);

async function runOne(subcommand: Subcommand, context: CommandContext): Promise<number> {
  const { terminal } = context;
  try {
    return await subcommand.run(context);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    // The error comes last, where the user sees it.
    terminal.error(`${subcommand.usage}\n\n${error.message}`);
    return 2;
  }
}

function unknownCommand(name: string, known: readonly string[]): string {
  const near = known
    .map((command) => ({ command, distance: editDistance(name, command) }))
    .sort((one, other) => one.distance - other.distance)
    .find(({ distance }) => distance <= TYPOS_MAX);
  const hint = near === undefined ? '' : ` Did you mean "${near.command}"?`;
  return `rockpool has no command "${name}".${hint} "rockpool help" lists all.`;
}

const TYPOS_MAX = 2;

/** Levenshtein distance: the number of letters to change, add or remove. */
function editDistance(one: string, other: string): number {
  let row = Array.from({ length: other.length + 1 }, (_, at) => at);
  for (const [i, letter] of Array.from(one).entries()) {
    const next = [i + 1];
    for (const [j, otherLetter] of Array.from(other).entries()) {
      const changed = (row[j] ?? 0) + (letter === otherLetter ? 0 : 1);
      next.push(Math.min(changed, (row[j + 1] ?? 0) + 1, (next[j] ?? 0) + 1));
    }
    row = next;
  }
  return row[other.length] ?? other.length;
}

/** Ignores arguments after `--`, which are not options. */
function asksForHelp(args: readonly string[]): boolean {
  const end = args.indexOf('--');
  const options = end < 0 ? args : args.slice(0, end);
  return options.includes('--help') || options.includes('-h');
}

function helpText(groups: readonly CommandGroup[]): string {
  const listed = groups.filter(({ topic }) => topic === undefined);
  const names = listed.flatMap(({ commands }) => commands.map(({ name }) => name.length));
  const columns = Math.max(...names);
  return [
    ...examplesText(listed.flatMap(({ examples = [] }) => examples)),
    'Usage: rockpool COMMAND [OPTIONS]     (rockpool COMMAND --help for one command)',
    ...groups.map(({ title, commands, topic }) => {
      if (topic !== undefined) return `${title}\n  ${topic.hint}`;
      const lines = commands.map(({ name, summary }) => `  ${name.padEnd(columns)} ${summary}`);
      return [title, ...lines].join('\n');
    }),
    ...listed.flatMap(({ settings }) => settings ?? []),
  ].join('\n\n');
}

function examplesText(examples: NonNullable<CommandGroup['examples']>): readonly string[] {
  const columns = Math.max(...examples.map(([args]) => args.length));
  const lines = examples.map(([args, effect]) => `  rockpool ${args.padEnd(columns)}  # ${effect}`);
  return lines.length === 0 ? [] : [['Examples:', ...lines].join('\n')];
}
