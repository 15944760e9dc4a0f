// Compares what this clone offers to programs with e2e/released/COMMIT/interface.txt of each released commit.
// With `--list DIR`, it prints that listing for the installed clone in DIR instead.
import { globSync, readFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { findBreaks } from './find-breaks.ts';
import { listInterface } from './list-interface.ts';
import { formatListing, parseListing } from './listing.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const REMEDY =
  'Programs written against a released commit must keep working: keep the former name beside the new one, and make new arguments and fields optional.';

const { list } = parseArgs({ options: { list: { type: 'string' } } }).values;
const unmarked = new Set<string>();
const current = await listInterface(resolve(list ?? ROOT), (name) => {
  // The library, `rockpool`, exists for programs.
  if (name.startsWith('@rockpool/')) unmarked.add(name);
});
if (list === undefined) {
  const breaks = globSync('e2e/released/*/', { cwd: ROOT }).flatMap((directory) => {
    const released = parseListing(readFileSync(join(ROOT, directory, 'interface.txt'), 'utf8'));
    for (const name of released.keys()) unmarked.delete(name.replace(':type:', ':'));
    return findBreaks(released, current).map((what) => `since ${basename(directory)}: ${what}`);
  });
  if (breaks.length > 0) console.log([...breaks, REMEDY].join('\n'));
  for (const name of unmarked)
    console.log(
      `${name} is new: mark its declaration /** @internal */, or /** @public */ if programs need it.`,
    );
  if (breaks.length + unmarked.size > 0) process.exitCode = 1;
} else process.stdout.write(formatListing(current));
