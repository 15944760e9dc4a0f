// [STBY-2] [STBY-4] [STBY-5] What keeps acknowledged mail and backups safe. `npm run e2e -- mailbox-chaos` runs the first three too.

import { mutantsOf } from './tested-mutant.ts';

const of = (name: string, mistake: string, from: string, to: string) =>
  mutantsOf(
    `server/src/mailbox/standby/${name}.ts`,
    'server/test/mailbox/replication.long.test.ts',
    [[mistake, from, to]],
  );

export const REPLICATION_MUTANTS = [
  ...of('feed', 'no answer waits for a standby', ' && !this.#standbys.values().some(owes))', ')'),
  ...of(
    'role',
    'the lease is not checked again',
    "(await this.awaitTarget()) !== 'here' || feed !== this.#feed",
    'false',
  ),
  ...of(
    'roster',
    'a stale standby takes over',
    'other.term - one.term || byHolding || other.index - one.index || b.copiedMs - a.copiedMs',
    'one.index - other.index',
  ),
  ...of(
    'roster',
    'nobody waits for the only copy',
    'isBest ? FAILOVER_WAIT_MS : awayMs',
    'FAILOVER_WAIT_MS',
  ),
  ...of(
    'feed',
    'a damaged mailbox disowns its standbys',
    'if (this.#isClosed) return undefined;',
    '',
  ),
  ...of(
    'hand-over',
    'surplus mail is not handed over',
    'return answer.value.wanted;',
    'return [];',
  ),
  ...mutantsOf('server/src/mailbox/store.ts', 'server/test/mailbox/standby.test.ts', [
    ['dropped mail is handed over', 'this.#drops.mayEnd(item)', 'false'],
  ]),
  ...of('feed', 'one copy is not announced', '    this.#syncLosses += 1;\n', ''),
  ...of(
    'backup-copy',
    'erased objects stay',
    'await replica.isErased(name, clock.dateMs())',
    'false',
  ),
];
