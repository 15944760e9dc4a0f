// A small version of the bench `years`. It guards counts, which do not depend on the machine.

import t from 'tap';
import { Club } from '../testing/years/club.ts';
import { figuresOf } from '../testing/years/figures.ts';

const PEOPLE = 10;
const DEVICES = 2 * PEOPLE;
/** Longer than a sign-in lasts unless it is extended. */
const ROUNDS = 4;

t.test('[BKP-8] [BKP-16] a backup grows with its devices, and not with their square', async (t) => {
  const club = await Club.found(PEOPLE);
  await club.spendRound();
  const first = await figuresOf(club);
  for (let round = 1; round < ROUNDS; round++) await club.spendRound();
  const later = await figuresOf(club);
  const atMost = (count: number, max: number, what: string) =>
    t.ok(count <= max, `${what}: ${count} of at most ${max}`);
  atMost(first.backup.keyStreams, 1.5 * DEVICES, 'streams of grants after joining');
  // A device has two logs, and only a new device begins more.
  atMost(first.backup.recordStreams, 2.5 * DEVICES, 'streams of records after joining');
  atMost(later.backup.keyStreams - first.backup.keyStreams, 0.5 * DEVICES, 'further grants');
  atMost(later.backup.recordStreams - first.backup.recordStreams, DEVICES, 'further records');
  atMost(later.open.backupBytes, 1.1 * first.open.backupBytes, 'bytes of a later opening');
  atMost(later.open.backupBytes, 4_000, 'bytes of an opening');
});
