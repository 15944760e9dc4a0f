// Compares what this clone offers to programs with released.txt, which has what the last release's user docs show. With
// `--list`, it prints that listing for this clone instead.
//
// What is gone or newly required fails the check. It sees schemas, not behaviour.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { documented } from './documented.ts';
import { findBreaks } from './find-breaks.ts';
import { listInterface } from './list-interface.ts';
import { formatListing, parseListing } from './listing.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const USER_DOCS = [
  'docs/{using,operating,programming,reference}/*.md',
  '{.,deploy,clients/desktop}/README.md',
];
const REMEDY =
  'Programs that follow the user docs must keep working. If users gain by a break, give the upgrade step in CHANGELOG.md, and take the name out of tools/interface/released.txt.';

const { list } = parseArgs({ options: { list: { type: 'boolean' } } }).values;
const current = await listInterface(ROOT);
if (list) {
  const pages = globSync(USER_DOCS, { cwd: ROOT }).map((it) =>
    readFileSync(join(ROOT, it), 'utf8'),
  );
  process.stdout.write(formatListing(documented(current, pages.join('\n'))));
} else {
  const released = parseListing(readFileSync(join(import.meta.dirname, 'released.txt'), 'utf8'));
  const breaks = findBreaks(released, current);
  if (breaks.length > 0) {
    console.log([...breaks, REMEDY].join('\n'));
    process.exitCode = 1;
  }
}
