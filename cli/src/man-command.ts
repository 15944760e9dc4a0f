// `rockpool man`: prints a manual page that is made from the help of all commands.

import type { CommandGroup, Subcommand } from './command.ts';
import { command } from './declare-command.ts';

/** `load` returns all commands of `rockpool`. */
export function manCommand(load: () => Promise<readonly CommandGroup[]>): Subcommand {
  return command({
    name: 'man',
    summary: 'prints a manual page with all commands',
    forms: [''],
    about: [
      'Prints the page in the format of man. So that "man rockpool" shows it:',
      '',
      '  mkdir -p ~/.local/share/man/man1',
      '  rockpool man >~/.local/share/man/man1/rockpool.1',
    ].join('\n'),
    async run({ terminal }) {
      terminal.out(manualPage(await load()));
      return 0;
    },
  });
}

export function manualPage(groups: readonly CommandGroup[]): string {
  const asItIs = (text: string) => ['.PP', '.nf', roff(text), '.fi'];
  return [
    '.TH ROCKPOOL 1',
    '.SH NAME',
    'rockpool \\- private groups with messages and files directly between devices',
    '.SH SYNOPSIS',
    'rockpool COMMAND [OPTIONS]',
    ...groups.flatMap(({ title, commands, settings }) => [
      `.SH ${roff(title.replace(/:$/, '').toUpperCase())}`,
      ...commands.flatMap(({ name, summary, usage }) => [
        `.SS rockpool ${roff(name)}`,
        roff(summary),
        ...asItIs(usage),
      ]),
      ...(settings === undefined ? [] : asItIs(settings)),
    ]),
  ].join('\n');
}

/** A line that begins with a dot would be a request, and plain hyphens and quotes would become typographic ones. */
function roff(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll("'", '\\(aq')
    .replaceAll('`', '\\(ga')
    .replace(/^\./gm, '\\&.')
    .replace(/[^\0-\x7f]/gu, (character) => {
      return `\\[u${character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0')}]`;
    });
}
