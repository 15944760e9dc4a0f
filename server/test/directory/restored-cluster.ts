// A cluster after a restore or recovery, and the lost chain entries that clients bring back.

import {
  BRANCH_ENTRIES_MAX,
  type Bytes,
  OFFER_ENTRIES_MAX,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type StoredChainEntry,
} from '@rockpool/protocol';
import { type TestPerson, type TestPool, verifyChecks } from '@rockpool/protocol/testing';
import { encodeSettleChain } from '../../src/background/create-grace-keeper.ts';
import { encodeCommand } from '../../src/directory/commands.ts';
import { convertToOffers } from '../../src/directory/convert-to-offers.ts';
import { branchesOf, graceOf } from '../../src/directory/grace-queries.ts';
import type { Reply } from '../../src/directory/replies.ts';
import { MemoryCluster } from './memory-cluster.ts';

export const NOW = 1_800_000_000_000;
export const HOUR_MS = 3_600_000;
export const GRACE_ID = new Uint8Array(16).fill(5);
export const GRACE_MS = 24 * HOUR_MS;

export const codeOf = (reply: Reply): string => (reply.ok ? 'ok' : reply.code);

export interface TailEntry {
  readonly slot: number;
  readonly command: Parameters<typeof encodeCommand>[0] | Bytes;
  readonly timeMs: number;
}

export class RestoredCluster extends MemoryCluster {
  constructor() {
    super(NOW, verifyChecks);
  }

  /** Loads the first `count` entries of the chain, as from a backup. */
  loadUser(person: TestPerson, count = person.links.length): void {
    for (const [seq, { envelope, time }] of person.links.slice(0, count).entries()) {
      this.timeMs = Math.max(this.timeMs, time);
      const [slot] = person.ref;
      this.#must(
        seq === 0
          ? this.apply(slot, { kind: 'putUserGenesis', envelope, admittedBy: { by: 'admin' } })
          : this.apply(slot, { kind: 'appendUserLink', ref: person.ref, envelope }),
      );
    }
  }

  loadPool(pool: TestPool, people: readonly TestPerson[], count = pool.links.length): void {
    for (const [seq, { envelope, time }] of pool.links.slice(0, count).entries()) {
      this.timeMs = Math.max(this.timeMs, time);
      const chainEntry = { envelope, evidence: evidenceOf([{ envelope, time }], people) };
      this.#must(
        seq === 0
          ? this.apply(pool.ref[0], { kind: 'putPoolGenesis', ...chainEntry })
          : this.apply(pool.ref[0], { kind: 'appendPoolLink', ref: pool.ref, ...chainEntry }),
      );
    }
  }

  /** Opens the grace period. The group gets its first leader after `lostMs`, which starts the period. */
  startGracePeriod(lostMs = HOUR_MS): void {
    this.#must(this.apply(0, { kind: 'openGrace', grace: GRACE_ID, lengthMs: GRACE_MS }));
    this.timeMs += lostMs;
    this.#must(this.apply(0, { kind: 'beginGrace', grace: GRACE_ID }));
  }

  /** Recovers a log that ends with these entries, which may not have been committed. Returns the reply for each. */
  recoverLog(tail: readonly TailEntry[]): readonly string[] {
    this.#must(this.apply(0, { kind: 'openGrace', grace: GRACE_ID, lengthMs: GRACE_MS }));
    const offers = convertToOffers(
      tail.map(({ command, timeMs }) => {
        const body = command instanceof Uint8Array ? command : encodeCommand(command);
        return { body, entryTimeMs: timeMs };
      }),
    );
    const replies = tail.map(({ slot, timeMs }, at) => {
      this.timeMs = timeMs;
      return codeOf(this.apply(slot, offers[at]!));
    });
    this.timeMs += HOUR_MS;
    this.#must(this.apply(0, { kind: 'beginGrace', grace: GRACE_ID }));
    return replies;
  }

  endGracePeriod(): void {
    this.timeMs += GRACE_MS;
  }

  offerUser(
    ref: Ref,
    parent: Bytes | undefined,
    chainEntries: readonly StoredChainEntry[],
    pool?: Ref,
  ): Reply {
    const command = {
      kind: 'collectUserLinks',
      ref,
      links: chainEntries,
      ...from(parent),
    } as const;
    return this.apply(ref[0], pool === undefined ? command : { ...command, pool });
  }

  offerPool(
    ref: Ref,
    parent: Bytes | undefined,
    chainEntries: readonly StoredChainEntry[],
    people: readonly TestPerson[],
  ): Reply {
    const evidence = evidenceOf(chainEntries, people);
    return this.apply(ref[0], {
      kind: 'collectPoolLinks',
      ref,
      links: chainEntries,
      evidence,
      ...from(parent),
    });
  }

  /** Offers all chain entries after entry `seq`, as a client does. */
  offerUserChainEntries(person: TestPerson, seq: number, pool?: Ref): readonly string[] {
    return batches(person.links.slice(seq + 1)).map(({ at, links: chainEntries }) => {
      const before = person.links[seq + at];
      return codeOf(
        this.offerUser(person.ref, before && userHash(before.envelope), chainEntries, pool),
      );
    });
  }

  offerPoolChainEntries(
    pool: TestPool,
    seq: number,
    people: readonly TestPerson[],
  ): readonly string[] {
    return batches(pool.links.slice(seq + 1)).map(({ at, links: chainEntries }) => {
      const before = pool.links[seq + at];
      return codeOf(
        this.offerPool(pool.ref, before && poolHash(before.envelope), chainEntries, people),
      );
    });
  }

  /** Chooses a branch as the group's leader does. Resolves to 'nothing' if no chain entries were collected. */
  async settle(ref: Ref, tip?: Bytes): Promise<string> {
    const branches = await branchesOf(this, ref);
    if (branches === undefined) return 'nothing';
    return codeOf(this.apply(ref[0], encodeSettleChain({ ref, branches }, tip)));
  }

  grace() {
    return graceOf(this, 0);
  }

  #must(reply: Reply): void {
    if (!reply.ok) throw new Error(`${reply.code}: ${reply.detail}`);
  }
}

function userHash(envelope: Bytes): Bytes {
  const opened = peekUserStatement(envelope);
  if (!opened.ok) throw new Error(opened.detail);
  return opened.value.hash;
}

export function poolHash(envelope: Bytes): Bytes {
  const opened = peekPoolStatement(envelope);
  if (!opened.ok) throw new Error(opened.detail);
  return opened.value.hash;
}

/** The complete chains of all authors. The shard ignores entries that it has. */
function evidenceOf(
  chainEntries: readonly StoredChainEntry[],
  people: readonly TestPerson[],
): StoredChainEntry[] {
  const authors = new Set<TestPerson>();
  for (const { envelope } of chainEntries) {
    const opened = peekPoolStatement(envelope);
    if (!opened.ok) continue;
    const [slot, id] = opened.value.author.user;
    const author = people.find(({ ref }) => ref[0] === slot && ref[1].every((b, i) => b === id[i]));
    if (author !== undefined) authors.add(author);
  }
  return [...authors].flatMap((author) => author.links);
}

const from = (parent: Bytes | undefined) => (parent === undefined ? {} : { parent });

function batches(chainEntries: readonly StoredChainEntry[]) {
  const count = Math.min(BRANCH_ENTRIES_MAX, chainEntries.length);
  return Array.from({ length: Math.ceil(count / OFFER_ENTRIES_MAX) }, (_, at) => {
    const first = at * OFFER_ENTRIES_MAX;
    return { at: first, links: chainEntries.slice(first, first + OFFER_ENTRIES_MAX) };
  });
}
