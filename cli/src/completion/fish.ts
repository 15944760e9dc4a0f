// Writes the completion script for fish.

import type { CommandWords, Value } from './command-words.ts';

export function fishScript(commands: readonly CommandWords[]): string {
  return `# Completes the arguments of rockpool in fish.
function __rockpool_runs
    set --local words (commandline -opc)
    test "$words[2]" = $argv[1]
end
function __rockpool_is_first
    test (count (commandline -opc)) = 2
end
complete --command rockpool --no-files
${commands.flatMap(linesOf).join('\n')}`;
}

function linesOf({ name, summary, options, arguments: values }: CommandWords): readonly string[] {
  const line = (condition: string, ...words: readonly string[]) => {
    return [`complete --command rockpool --condition '${condition}'`, ...words].join(' ');
  };
  const runs = `__rockpool_runs ${name}`;
  const [first = [], ...more] = values.map(wordsFor);
  const last = more.at(-1);
  return [
    line('__fish_use_subcommand', `--arguments ${name}`, `--description ${quoted(summary)}`),
    ...options.map(({ name: option, summary: text, value }) => {
      const valueWords = value === undefined ? [] : ['--require-parameter', ...wordsFor(value)];
      const words = [`--long-option ${option.slice(2)}`, ...valueWords];
      return line(runs, ...words, `--description ${quoted(text)}`);
    }),
    ...(first.length === 0
      ? []
      : [line(last ? `${runs}; and __rockpool_is_first` : runs, ...first)]),
    ...(last?.length ? [line(`${runs}; and not __rockpool_is_first`, ...last)] : []),
  ];
}

function wordsFor({ kind, choices }: Value): readonly string[] {
  if (kind === 'file') return ['--force-files'];
  if (kind === 'directory') return [`--arguments '(__fish_complete_directories)'`];
  return kind === 'choice' ? [`--arguments '${choices.join(' ')}'`] : [];
}

function quoted(text: string): string {
  return `'${text.replace(/['\\]/g, '\\$&')}'`;
}
