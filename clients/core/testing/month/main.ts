// `npm run sim:month` runs the real engine over fakes, through its public actions and view alone. Four people use a
// pool for 120 days, mostly with one or two devices online. They write, change and read messages and files, and invite,
// leave and remove. Devices are added, signed out, restored from backups and stolen; they lose power and servers, and
// have wrong clocks. After a removal, a thief tries the device, its backup and its invite. The mailbox is at times
// down, silent, full, emptied or restored. A seed decides the whole run, also keys and ids.
//
// A model that imports nothing of the engine checks the properties in model/violation.ts, with the exceptions in
// model/limits.ts. Real cryptography, pairing, leaving a chat or its shared pools, relays, restores of the servers and
// torn writes are not simulated. What a person's key opens is followed only in ../losses/.
//
// Without options, a run has the product's defaults: a mailbox, a backup and restorable accounts. The options are:
// - `--seed N` and `--seeds N` choose the first seed and the number of seeds. `--people N` and `--days N` set the size.
// - `--mailbox none` has only direct delivery. `--mailbox together` and `--mailbox apart` have a mailbox alone, and
//   `--backup` adds backups and restorable accounts. With `apart`, no two devices are ever online together.
// - `--shrink` finds the few steps that a failure needs, which takes some minutes.
// - `--steps 'a1 send m1; a2 sign-in phone; meet'` plays these steps of steps.ts in place of the seed's plan. They have
//   the defaults only after `use-mailbox together; use-backup`.
// - `--trace` prints each step, and what the devices show then.
// - `--mutant ID` puts a former fault of mutants/all-mutants.ts back, for example to find new steps for it with
//   `--seeds 50 --shrink`.
//
// The exit code is 0 if all properties held, 1 after a violation, and 2 for a wrong option.

import { putBack } from '@rockpool/system/testing';
import { type Options, readOptions } from './options.ts';

const print = (line: string) => void process.stdout.write(`${line}\n`);

let options: Options;
try {
  options = readOptions();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : error}\n`);
  process.exit(2);
}
if (options.mutant) putBack(options.mutant);
// The engine is loaded only here, because a fault must be put back before that.
const { runSeeds } = await import('./run-seeds.ts');
const failed = await runSeeds(options, print);
print(`${options.seeds - failed} passed, ${failed} failed`);
process.exitCode = failed === 0 ? 0 : 1;
