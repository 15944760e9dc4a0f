// Lists what this clone offers to programs: the library, commands, flags and variables.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadersOf } from '../../bin/command-groups.ts';
import { listExports } from './list-exports.ts';
import type { Listing } from './listing.ts';

export interface Command {
  readonly name: string;
  readonly usage: string;
}

export async function listInterface(root: string): Promise<Listing> {
  const groups = await Promise.all((await loadersOf([])).map((load) => load()));
  const matches = (patterns: string[], name: RegExp) =>
    globSync(patterns, { cwd: root }).flatMap(
      (it) => readFileSync(join(root, it), 'utf8').match(name) ?? [],
    );
  const sources = ['*/src/**/*.ts', 'clients/*/src/**/*.ts', 'bin/*.*'];
  const variables = matches(sources, /\bROCKPOOL_\w*[A-Z\d]\b/g);
  const ofCompose = matches(['deploy/*.yml'], /(?<=[^$]\$\{)[A-Z]\w+/g);
  return new Map([
    ...listExports(new Map([['rockpool', join(root, 'clients/desktop/src/connect.ts')]])),
    ...listCommands(groups.flatMap((group) => group.commands)),
    ...variables.map((name) => [`variable:${name}`, 'string'] as const),
    ...ofCompose.map((name) => [`compose-variable:${name}`, 'string'] as const),
  ]);
}

/** The flags and words, such as `invite` of `rockpool pools`, that the help of each command offers. */
export function listCommands(commands: readonly Command[]): Listing {
  const listing: Listing = new Map();
  for (const [name, same] of Map.groupBy(commands, (command) => command.name)) {
    const usage = same.map((command) => command.usage).join('\n');
    const words = usage.match(new RegExp(`(?<=^rockpool ${name} \\[?)[a-z][a-z|-]*`, 'gm')) ?? [];
    // Sentences may name the flags of other commands.
    const offers = usage.match(/^(rockpool .*| +\[.*| +--.*?( {2}|$))/gm) ?? [];
    const flags = offers.join(' ').match(/--[a-z][a-z\d-]*/g) ?? [];
    listing.set(`command:${name}`, [
      ...new Set([...words.flatMap((it) => it.split('|')), ...flags]),
    ]);
  }
  return listing;
}
