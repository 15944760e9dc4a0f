// Reads this node's applied rows for the gateway and the hub. The members of pools are cached, because every fetch and
// every signal needs them; a change of a pool removes that pool from the cache.

import { type Cluster, ClusterError } from '@rockpool/cluster';
import {
  type Bytes,
  equalBytes,
  equalRefs,
  findFormerMember,
  isDeviceActive,
  type PoolState,
  type Ref,
  type StoredChainEntry,
  slotOf,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import type { AccountRow, StoredSettings } from '../directory/account-rows.ts';
import type { BranchesRow, PoolBranchState } from '../directory/branch-rows.ts';
import { endedPassesRow } from '../directory/ended-passes.ts';
import type { GraceRow } from '../directory/grace.ts';
import {
  branchesOf,
  graceOf,
  gracesOf,
  isOverruled,
  lastEndMs,
  poolBranchState,
  userBranchState,
} from '../directory/grace-queries.ts';
import { joinedInBranches } from '../directory/joined-in-branches.ts';
import { endedPassesKey } from '../directory/keys.ts';
import {
  account,
  accountSettings,
  admins,
  type ChainName,
  type ChainPage,
  chainEntry,
  chainPage,
  firstAdmin,
  formerPoolsOf,
  memberEvidence,
  pairingTries,
  pendingAccount,
  poolState,
  poolsOf,
  userByPaperKey,
  userRefByHandle,
  userState,
} from '../directory/queries.ts';
import { revokedByBranches, withoutRevoked } from '../directory/revoked-by-branches.ts';
import type { FirstAdminRow, PairingTriesRow, PendingAccountRow } from '../directory/rows.ts';

/** The members of at most this many pools are cached. */
const MEMBERS_CACHED_MAX = 4096;
/** A read waits this long for commits of other nodes before it uses this node's state. */
const CATCH_UP_TIMEOUT_MS = 1000;

type Members = ReadonlySet<string>;

export class DirectoryView {
  readonly #cluster: Cluster;
  readonly #nowMs: () => number;
  readonly #members = new Map<string, Promise<Members | undefined>>();
  #claimed = false;
  /** The administrators are cached, because every `auth` frame needs them. */
  #admins: Promise<readonly Ref[]> | undefined;
  /** The grace periods are cached, because every `hello` frame needs them. */
  #graces: ReturnType<typeof gracesOf> | undefined;
  #accountSettings: Promise<StoredSettings> | undefined;
  #settingsClusterVersion = 0;

  constructor(cluster: Cluster, nowMs: () => number) {
    this.#cluster = cluster;
    this.#nowMs = nowMs;
  }

  user(ref: Ref): Promise<UserState | undefined> {
    return userState(this.#cluster, ref);
  }

  /**
   * Returns the user's state for authenticating connections. After a restore, it also applies the revocations that
   * clients have submitted but that are not in the chain yet.
   */
  async connectingUser(ref: Ref): Promise<UserState | undefined> {
    const [state, branches] = await Promise.all([this.user(ref), this.branches(ref)]);
    return state && withoutRevoked(state, branches);
  }

  async userByHandle(handle: Bytes): Promise<UserState | undefined> {
    const ref = await userRefByHandle(this.#cluster, handle);
    return ref && this.connectingUser(ref);
  }

  /** Returns the user whose paper key has this hash, unless an entry returned after a restore has replaced the key. */
  async userByPaperKey(hash: Bytes): Promise<UserState | undefined> {
    const state = await userByPaperKey(this.#cluster, hash);
    const branches = state && (await this.branches(state.ref));
    if (state === undefined || revokedByBranches(branches).has(toHex(state.ref[1]))) {
      return undefined;
    }
    return withoutRevoked(state, branches);
  }

  /** Returns the host names that the administrators' passkeys are bound to. */
  async passkeyHosts(): Promise<readonly string[]> {
    const users = await Promise.all((await admins(this.#cluster)).map((admin) => this.user(admin)));
    const passkeys = users.flatMap((user) => user?.credentials ?? []);
    return [...new Set(passkeys.map(({ rpId }) => rpId))];
  }

  pool(ref: Ref): Promise<PoolState | undefined> {
    return poolState(this.#cluster, ref);
  }

  poolsOf(user: Ref): Promise<readonly Ref[]> {
    return poolsOf(this.#cluster, user);
  }

  /** Returns the pools that the user has left. */
  formerPoolsOf(user: Ref): Promise<readonly Ref[]> {
    return formerPoolsOf(this.#cluster, user);
  }

  pendingAccount(user: Ref): Promise<PendingAccountRow | undefined> {
    return pendingAccount(this.#cluster, user);
  }

  pairingTries(user: Ref): Promise<PairingTriesRow | undefined> {
    return pairingTries(this.#cluster, user);
  }

  memberEvidence(pool: Ref, user: Ref): Promise<UserState | undefined> {
    return memberEvidence(this.#cluster, pool, user);
  }

  page(chain: ChainName, ref: Ref, from: number): Promise<ChainPage | undefined> {
    return chainPage(this.#cluster, chain, ref, from);
  }

  chainEntry(chain: ChainName, ref: Ref, seq: number): Promise<StoredChainEntry | undefined> {
    return chainEntry(this.#cluster, chain, ref, seq);
  }

  isOverruled(ref: Ref, hash: Bytes): Promise<boolean> {
    return isOverruled(this.#cluster, ref, hash);
  }

  /** Returns the grace period (the time after a restore for returning lost entries) of this chain's Raft group. */
  grace(ref: Ref): Promise<GraceRow | undefined> {
    return graceOf(this.#cluster, this.#cluster.groupOf(ref[0]));
  }

  /** Returns when all Raft groups accept new chain entries again after a restore, or undefined if they already do. */
  async graceEndMs(): Promise<number | undefined> {
    this.#graces ??= gracesOf(this.#cluster).catch((error: unknown) => {
      this.#graces = undefined;
      throw error;
    });
    return lastEndMs(await this.#graces, this.#nowMs());
  }

  graceChanged(): void {
    this.#graces = undefined;
  }

  account(user: Ref): Promise<AccountRow> {
    return account(this.#cluster, user);
  }

  async isDeleted(user: Ref): Promise<boolean> {
    return (await this.account(user)).deleted !== undefined;
  }

  async isSuspended(user: Ref): Promise<boolean> {
    return (await this.account(user)).suspendedMs !== undefined;
  }

  async isPassEnded([slot, user]: Ref, device: Bytes, pass: Bytes): Promise<boolean> {
    const row = await this.#cluster.get(slot, endedPassesKey(user, device));
    return (
      row !== undefined && endedPassesRow.decode(row).passes.some(([id]) => equalBytes(id, pass))
    );
  }

  accountSettings(): Promise<StoredSettings> {
    if (this.#settingsClusterVersion !== this.#cluster.clusterVersion)
      this.accountSettingsChanged();
    this.#settingsClusterVersion = this.#cluster.clusterVersion;
    this.#accountSettings ??= accountSettings(this.#cluster).catch((error: unknown) => {
      this.#accountSettings = undefined;
      throw error;
    });
    return this.#accountSettings;
  }

  accountSettingsChanged(): void {
    this.#accountSettings = undefined;
  }

  branches(ref: Ref): Promise<BranchesRow | undefined> {
    return branchesOf(this.#cluster, ref);
  }

  userBranch(user: Ref, hash: Bytes): Promise<UserState | undefined> {
    return userBranchState(this.#cluster, user, hash);
  }

  poolBranch(pool: Ref, hash: Bytes): Promise<PoolBranchState | undefined> {
    return poolBranchState(this.#cluster, pool, hash);
  }

  firstAdmin(): Promise<FirstAdminRow | undefined> {
    return firstAdmin(this.#cluster);
  }

  async isAdmin(user: Ref): Promise<boolean> {
    return (await admins(this.#cluster)).some((admin) => equalRefs(admin, user));
  }

  /**
   * Answers from a cache without a read. The result must not be used to grant access, because the event that clears the
   * cache comes a moment after the change.
   */
  async wasAdminLately(user: Ref): Promise<boolean> {
    this.#admins ??= admins(this.#cluster).catch((error: unknown) => {
      this.#admins = undefined;
      throw error;
    });
    return (await this.#admins).some((admin) => equalRefs(admin, user));
  }

  adminsChanged(): void {
    this.#admins = undefined;
  }

  /** Returns true until the cluster has an administrator. */
  async unclaimed(): Promise<boolean> {
    this.#claimed ||= (await admins(this.#cluster)).length > 0;
    return !this.#claimed;
  }

  /** Returns the user ids of a pool's members in hex, or undefined for an unknown pool. */
  poolMembers(ref: Ref): Promise<Members | undefined> {
    // A reference with a wrong slot finds no pool, and that result must not be cached under the pool's id.
    if (slotOf(ref[1]) !== ref[0]) return Promise.resolve(undefined);
    const key = toHex(ref[1]);
    const known = this.#members.get(key);
    if (known !== undefined) return known;
    const read = this.#readMembers(key, ref);
    this.#members.set(key, read);
    if (this.#members.size > MEMBERS_CACHED_MAX) {
      for (const oldest of this.#members.keys()) {
        this.#members.delete(oldest);
        break;
      }
    }
    return read;
  }

  /** Clears all caches, because any chain may have changed. */
  stateReplaced(): void {
    this.#members.clear();
    this.graceChanged();
    this.accountSettingsChanged();
    this.adminsChanged();
  }

  poolChanged(ref: Ref): void {
    this.#members.delete(toHex(ref[1]));
  }

  async wasMember(pool: Ref, user: Ref): Promise<boolean> {
    const state = await this.pool(pool);
    return state !== undefined && findFormerMember(state, user) !== undefined;
  }

  async poolHasDevice(pool: Ref, device: Bytes): Promise<boolean> {
    for (const member of (await this.pool(pool))?.members ?? []) {
      const user = await this.user(member.user);
      if (user?.devices.some(({ id }) => equalBytes(id, device)) === true) return true;
    }
    return false;
  }

  async deviceActive(user: Ref, device: Bytes): Promise<boolean> {
    const state = await this.connectingUser(user);
    const entry = state?.devices.find(({ id }) => equalBytes(id, device));
    return entry !== undefined && isDeviceActive(entry, this.#nowMs());
  }

  /** Waits briefly until this node has applied what other nodes have committed. Resolves even without a quorum. */
  async catchUp(ref: Ref): Promise<void> {
    try {
      await this.#cluster.barrier(ref[0], { timeoutMs: CATCH_UP_TIMEOUT_MS });
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
    }
  }

  async #readMembers(key: string, ref: Ref): Promise<Members | undefined> {
    const read = Promise.all([this.pool(ref), this.branches(ref)]);
    const [state, branches] = await read.catch((error: unknown) => {
      this.#members.delete(key);
      throw error;
    });
    // An unknown pool is not cached, because this node may get no event when the pool is created.
    if (state === undefined) this.#members.delete(key);
    if (state === undefined) return undefined;
    const revoked = revokedByBranches(branches);
    const joined = joinedInBranches(state.head, branches);
    const members = [...state.members.map(({ user }) => user[1]), ...joined].map(toHex);
    return new Set(members.filter((user) => !revoked.has(user)));
  }
}
