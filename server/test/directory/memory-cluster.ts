// A cluster with one replica in memory. It keeps the applied log, so that a test can replay it. Reads outside the
// command's read set fail, as in the real cluster.

import { CLUSTER_VERSION, equalBytes, toHex } from '@rockpool/protocol';
import { verifyChecks } from '@rockpool/protocol/testing';
import { type Command, encodeCommand } from '../../src/directory/commands.ts';
import { createDirectory } from '../../src/directory/create-directory.ts';
import { type DirectoryEvent, decodeEvent } from '../../src/directory/events.ts';
import type { Bytes, GroupReader, Row, VerifyChecks } from '../../src/directory/ports.ts';
import { decodeReply, type Reply } from '../../src/directory/replies.ts';

export interface LogEntry {
  readonly slot: number;
  readonly command: Bytes;
  readonly timeMs: number;
}

type Unversioned<C> = C extends Command ? Omit<C, 'v'> : never;

export class MemoryCluster {
  readonly groups = [0];
  readonly log: LogEntry[] = [];
  readonly events: DirectoryEvent[] = [];
  timeMs: number;
  leader = true;
  /** The cluster version. */
  clusterVersion = CLUSTER_VERSION;
  readonly #rows = new Map<string, { slot: number; key: Bytes; value: Bytes }>();
  readonly #machine;
  readonly #onEvent: ((event: { group: number; event: Bytes }) => void)[] = [];
  readonly #onLeadership: ((group: number, leader: boolean) => void)[] = [];

  constructor(timeMs: number, verify: VerifyChecks = verifyChecks) {
    this.timeMs = timeMs;
    this.#machine = createDirectory({ verify });
  }

  /** Applies a command at `timeMs`, writes its rows, and returns the reply. */
  apply(slot: number, command: Unversioned<Command> | Bytes): Reply {
    const bytes = command instanceof Uint8Array ? command : encodeCommand(command);
    this.log.push({ slot, command: bytes, timeMs: this.timeMs });
    const nameOf = (key: Bytes) => this.#nameOf(slot, key);
    const readSet = new Set(this.#machine.readSet(slot, bytes).map(nameOf));
    const applied = this.#machine.apply(
      (key) => {
        const name = nameOf(key);
        if (!readSet.has(name)) throw new Error('read outside the read set');
        return this.#rows.get(name)?.value;
      },
      bytes,
      {
        group: 0,
        slot,
        index: this.log.length,
        term: 1,
        entryTimeMs: this.timeMs,
        ruleVersion: this.clusterVersion,
      },
    );
    for (const { key, value } of applied.writes) {
      if (value === null) this.#rows.delete(nameOf(key));
      else this.#rows.set(nameOf(key), { slot, key, value });
    }
    for (const event of applied.events) {
      const decoded = decodeEvent(event);
      if (!decoded.ok) throw new Error(`unreadable event: ${decoded.detail}`);
      this.events.push(decoded.value);
      for (const listener of this.#onEvent) listener({ group: 0, event });
    }
    const reply = decodeReply(applied.reply);
    if (!reply.ok) throw new Error(`unreadable reply: ${reply.detail}`);
    this.#lastReply = applied.reply;
    return reply.value;
  }

  #lastReply: Bytes = new Uint8Array();

  async submit(slot: number, command: Bytes): Promise<{ reply: Bytes }> {
    this.apply(slot, command);
    return { reply: this.#lastReply };
  }

  async barrier(_slot: number): Promise<void> {}

  async get(slot: number, key: Bytes): Promise<Bytes | undefined> {
    return this.#rows.get(nameOf(slot, key))?.value;
  }

  async getOfGroup(_group: number, key: Bytes): Promise<Bytes | undefined> {
    return this.#rows.get(this.#nameOf(0, key))?.value;
  }

  async scan(
    slot: number,
    options: { prefix: Bytes; after?: Bytes; limit: number },
  ): Promise<readonly Row[]> {
    const prefix = nameOf(slot, options.prefix);
    const after = options.after === undefined ? '' : nameOf(slot, options.after);
    return this.#sorted((name) => name.startsWith(prefix) && name > after, options.limit);
  }

  async scanGroup(_group: number, options: Parameters<GroupReader['scanGroup']>[1]) {
    const prefix = toHex(options.prefix);
    const { after, limit } = options;
    const last = after === undefined ? '' : nameOf(after.slot, after.key);
    return this.#sorted(
      (name) => name.split(' ')[1]?.startsWith(prefix) === true && name > last,
      limit,
    );
  }

  groupOf(_slot: number): number {
    return 0;
  }

  isLeader(_group: number): boolean {
    return this.leader;
  }

  onEvent(listener: (event: { group: number; event: Bytes }) => void): void {
    this.#onEvent.push(listener);
  }

  onLeadership(listener: (group: number, leader: boolean) => void): void {
    this.#onLeadership.push(listener);
  }

  setLeader(leader: boolean): void {
    this.leader = leader;
    for (const listener of this.#onLeadership) listener(0, leader);
  }

  /** All rows as sorted text, to compare replicas. */
  dump(): readonly string[] {
    return [...this.#rows].map(([name, { value }]) => `${name} ${toHex(value)}`).sort();
  }

  /** Takes the rows of a dump. */
  load(dump: readonly string[]): void {
    const bytes = (hex = '') => new Uint8Array(Buffer.from(hex, 'hex'));
    for (const [slot, key, value] of dump.map((line) => line.split(' ')))
      this.#rows.set(`${slot} ${key}`, {
        slot: Number(slot) || 0,
        key: bytes(key),
        value: bytes(value),
      });
  }

  /** The number of rows whose key starts with this letter. */
  count(prefix: string): number {
    const first = toHex(new TextEncoder().encode(prefix));
    return [...this.#rows.keys()].filter((name) => name.split(' ')[1]?.startsWith(first)).length;
  }

  /** Distinguishes rows of the group from rows of its slots. */
  #nameOf(slot: number, key: Bytes): string {
    const { groupKeys, groupPrefixes } = this.#machine;
    const isOfGroup =
      groupKeys.some((known) => equalBytes(known, key)) ||
      groupPrefixes.some((prefix) => equalBytes(prefix, key.subarray(0, prefix.length)));
    return isOfGroup ? `group ${toHex(key)}` : nameOf(slot, key);
  }

  #sorted(fits: (name: string) => boolean, limit: number) {
    const names = [...this.#rows.keys()].filter(fits).sort().slice(0, limit);
    return names.map((name) => {
      const row = this.#rows.get(name);
      if (row === undefined) throw new Error('row is missing');
      return row;
    });
  }
}

function nameOf(slot: number, key: Bytes): string {
  return `${slot} ${toHex(key)}`;
}
