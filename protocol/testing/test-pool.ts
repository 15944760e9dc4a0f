// A pool for tests, whose members are test users.

import { randomBytes } from 'node:crypto';
import {
  type Bytes,
  chainEntryHash,
  EXPIRY_MARGIN_MS,
  encodeCbor,
  encodeEnvelope,
  equalHeads,
  equalRefs,
  type Head,
  INVITE_LIFE_DEFAULT_MS,
  type PoolEnd,
  type PoolRole,
  type PoolRoleChange,
  type PoolState,
  type PoolWithdraw,
  type Ref,
  replayUser,
  type StoredChainEntry,
  signInput,
  type UserState,
  validatePoolChainEntry,
} from '../src/index.ts';
import { createTestKey, type TestDevice, type TestKey } from './test-device.ts';
import { deviceSignature, type TestPerson } from './test-person.ts';
import { verifyChecks } from './verify-checks.ts';

export interface TestInvite {
  readonly envelope: Bytes;
  /** Hash of the invite's chain entry. */
  readonly hash: Bytes;
  readonly key: TestKey;
}

export interface InviteOptions {
  readonly role?: PoolRole;
  readonly uses?: number;
  readonly for?: readonly { readonly ref: Ref }[];
  readonly expiry?: number;
  readonly key?: TestKey;
  readonly device?: TestDevice;
}

export interface TestPool {
  readonly ref: Ref;
  readonly genesis: Bytes;
  readonly links: readonly StoredChainEntry[];
  readonly state: PoolState;
  readonly head: Head;
  /** Builds an invite by this person after the newest chain entry. Does not append it. */
  invite(by: TestPerson, options?: InviteOptions): TestInvite;
  join(by: TestPerson, invite: TestInvite, device?: TestDevice): Bytes;
  /** Builds a statement that ends a membership, changes a role or withdraws an invite. Does not append it. */
  change(by: TestPerson, change: MemberChange, device?: TestDevice): Bytes;
  /** Validates and appends an envelope. Throws if it is refused. */
  append(envelope: Bytes, author: TestPerson, timeMs?: number): void;
  /** Appends an invite and the join of the invited person. */
  admit(person: TestPerson, by: TestPerson): void;
}

type Own<Statement> = Omit<Statement, 'v' | 'pool' | 'seq' | 'prev' | 'time' | 'author'>;
export type MemberChange =
  | Own<Extract<PoolEnd, { v: 1 }>>
  | ({ readonly v: 2 } & Own<Extract<PoolEnd, { v: 2 }>>)
  | Own<PoolRoleChange>
  | Own<PoolWithdraw>;

export interface TestPoolOptions {
  readonly nowMs?: number;
  readonly device?: TestDevice;
}

/** The person's state at exactly this head; undefined if the chain does not have it. */
export function stateAt(person: TestPerson, head: Head): UserState | undefined {
  const replayed = replayUser(person.links);
  if (!replayed.ok) return undefined;
  return replayed.value.states.find((state) => equalHeads([state.seq, state.head], head));
}

/** Creates the `authorAt` callback that replayPool needs, for these people. */
export function authorsAmong(...people: readonly TestPerson[]) {
  return (user: Ref, head: Head): UserState | undefined => {
    const person = people.find(({ ref }) => equalRefs(ref, user));
    return person === undefined ? undefined : stateAt(person, head);
  };
}

export function createTestPool(owner: TestPerson, options: TestPoolOptions = {}): TestPool {
  const { nowMs = Date.now(), device: first = owner.device } = options;
  const salt = new Uint8Array(randomBytes(16));
  const genesisChainEntry = encodeCbor({
    v: 1,
    kind: 'pool.genesis',
    salt,
    author: owner.author(first),
  });
  const genesis = encodeEnvelope({
    v: 1,
    link: genesisChainEntry,
    sigs: [deviceSignature(first, genesisChainEntry)],
  });
  const chainEntries: StoredChainEntry[] = [];
  let state: PoolState | undefined;
  const append = (envelope: Bytes, author: TestPerson, timeMs = nowMs) => {
    const checked = validatePoolChainEntry(state, envelope, timeMs, author.state);
    if (!checked.ok) throw new Error(`${checked.code}: ${checked.detail}`);
    if (!verifyChecks(checked.value.checks)) throw new Error('a signature is invalid');
    state = checked.value.state;
    chainEntries.push({ envelope, time: timeMs });
  };
  append(genesis, owner);
  const current = (): PoolState => {
    if (state === undefined) throw new Error('no genesis');
    return state;
  };
  const successorFields = () => ({
    v: 1,
    pool: current().ref,
    seq: current().seq + 1,
    prev: current().head,
    time: nowMs,
  });
  const pool: TestPool = {
    ref: current().ref,
    genesis,
    links: chainEntries,
    append,
    get state() {
      return current();
    },
    get head(): Head {
      return [current().seq, current().head];
    },
    invite: (
      by,
      {
        role = 'member',
        key = createTestKey(),
        device = by.device,
        expiry,
        uses = 1,
        ...rest
      } = {},
    ) => {
      const chainEntry = encodeCbor({
        ...successorFields(),
        kind: 'pool.invite',
        author: by.author(device),
        key: key.point,
        role,
        uses,
        expiry: expiry ?? nowMs + INVITE_LIFE_DEFAULT_MS - EXPIRY_MARGIN_MS,
        approval: 0,
        ...(rest.for && { for: rest.for.map(({ ref }) => ref[1]) }),
      });
      const envelope = encodeEnvelope({
        v: 1,
        link: chainEntry,
        sigs: [deviceSignature(device, chainEntry)],
      });
      return { envelope, hash: chainEntryHash(chainEntry), key };
    },
    join: (by, invite, device = by.device) => {
      const chainEntry = encodeCbor({
        ...successorFields(),
        kind: 'pool.join',
        author: by.author(device),
        invite: invite.hash,
      });
      const inviteSig = invite.key.sign(signInput('stmt', chainEntry));
      const sigs = [{ by: 'invite', sig: inviteSig } as const, deviceSignature(device, chainEntry)];
      return encodeEnvelope({ v: 1, link: chainEntry, sigs });
    },
    change: (by, change, device = by.device) => {
      const chainEntry = encodeCbor({ ...successorFields(), author: by.author(device), ...change });
      return encodeEnvelope({
        v: 1,
        link: chainEntry,
        sigs: [deviceSignature(device, chainEntry)],
      });
    },
    admit: (person, by) => {
      const invite = pool.invite(by);
      append(invite.envelope, by);
      append(pool.join(person, invite), person);
    },
  };
  return pool;
}
