// Applies a page of committed entries: loads the rows that the commands name, applies the commands in order
// and each command of a session only once, and returns the rows to store. Pure except for loading: same log,
// same state.

import type { Operation } from '@rockpool/storage';
import type { Entry } from '../core/entry.ts';
import { CLUSTER, type Command, decodeCommand, SESSION } from '../format/command.ts';
import type { GroupSlots } from '../format/group-records.ts';
import { rowKey } from '../format/store-key.ts';
import { requireClusterVersion } from '../meta/meta-records.ts';
import type { MetaState } from '../meta/meta-state.ts';
import { encodeNodeOutcome } from '../meta/node-list.ts';
import { META, type StateMachine } from '../ports.ts';
import type { ClientTable } from '../sessions/client-table.ts';
import { latin1Of } from '../store/staged-rows.ts';

export type Outcome =
  | { readonly kind: 'applied'; readonly reply: Uint8Array }
  | { readonly kind: 'wrongShard' }
  /** Changed nothing: an earlier copy took effect, or the sender had given the command up. */
  | { readonly kind: 'repeated' }
  /** Changed nothing: the session was evicted. */
  | { readonly kind: 'sessionUnknown' };

export interface AppliedEntry {
  readonly entry: Entry;
  /** undefined for a noop, or for a command that cannot be decoded. */
  readonly command: Command | undefined;
  readonly outcome: Outcome;
  readonly events: readonly Uint8Array[];
}

export interface AppliedPage {
  readonly entries: readonly AppliedEntry[];
  readonly operations: readonly Operation[];
}

export interface ApplyPorts {
  readonly machine: StateMachine;
  /** The newest rule version that the state machine knows. */
  readonly newestClusterVersion: number;
  readonly slots: GroupSlots;
  /** Set only in the meta group. */
  readonly meta: MetaState | undefined;
  readonly sessions: ClientTable;
  readonly getMany: (keys: readonly Uint8Array[]) => Promise<(Uint8Array | undefined)[]>;
}

/** The rows that the commands of a page read. */
type Rows = Map<string, Uint8Array | undefined>;
/** The store keys that one command reads, by their latin1 text. */
type ReadSet = ReadonlyMap<string, Uint8Array>;

const READS_NOTHING: ReadSet = new Map();

const EMPTY = new Uint8Array(0);
const EMPTY_REPLY: Outcome = { kind: 'applied', reply: EMPTY };

export async function applyCommands(
  entries: readonly Entry[],
  ports: ApplyPorts,
): Promise<AppliedPage> {
  // By other rules this replica would get other rows.
  for (const { ruleVersion } of entries)
    requireClusterVersion(ruleVersion, ports.newestClusterVersion);
  const commands = entries.map((entry) =>
    entry.kind === 'command' ? decodeCommand(entry.command) : undefined,
  );
  const readSets = entries.map(({ group }, at) => readSetOf(group, commands[at], ports.machine));
  const rows = await loadRows(readSets, ports);
  const operations: Operation[] = [];
  const applied = entries.map((entry, at): AppliedEntry => {
    const command = commands[at];
    if (command === undefined) return { entry, command, outcome: EMPTY_REPLY, events: [] };
    const refusal = refusalOf(entry, command, ports);
    if (refusal !== undefined) return { entry, command, outcome: refusal, events: [] };
    if (command.slot >= META) {
      const readSet = readSets[at] ?? READS_NOTHING;
      const result = applyToRows(entry, command, ports.machine, { readSet, rows, operations });
      if (ports.meta !== undefined) operations.push(...ports.meta.raise(entry.ruleVersion));
      return result;
    }
    const change = command.slot === CLUSTER ? ports.meta?.apply(command.body) : undefined;
    if (change === undefined) return { entry, command, outcome: EMPTY_REPLY, events: [] };
    operations.push(...change.operations);
    const reply = encodeNodeOutcome(change.outcome);
    return { entry, command, outcome: { kind: 'applied', reply }, events: [] };
  });
  operations.push(...ports.sessions.takeRows());
  return { entries: applied, operations };
}

/** The reason why the command must not be applied; undefined if it may. */
function refusalOf(entry: Entry, command: Command, ports: ApplyPorts): Outcome | undefined {
  const { sessions, slots } = ports;
  if (command.slot === SESSION) {
    return sessions.open(command.body, entry.index) ? undefined : { kind: 'repeated' };
  }
  const admission = sessions.admit(command, entry.index);
  if (admission !== 'admitted') return { kind: admission };
  if (command.slot === CLUSTER || ownsSlot(entry.group, command.slot, slots)) return undefined;
  return { kind: 'wrongShard' };
}

function applyToRows(
  entry: Entry,
  command: Command,
  machine: StateMachine,
  page: { readonly readSet: ReadSet; readonly rows: Rows; readonly operations: Operation[] },
): AppliedEntry {
  const { readSet, rows, operations } = page;
  const { group, index, term, entryTimeMs, ruleVersion } = entry;
  const { slot, body } = command;
  const keyOf = (key: Uint8Array) => rowKey(group, storedSlotOf(machine, slot, key), key);
  const applied = machine.apply(
    (key) => {
      const name = latin1Of(keyOf(key));
      if (!readSet.has(name))
        throw new Error('the state machine read a key that is not in the read set of the command');
      return rows.get(name);
    },
    body,
    { group, slot, index, term, entryTimeMs, ruleVersion },
  );
  for (const { key, value } of applied.writes) {
    const stored = keyOf(key);
    operations.push({ key: stored, payload: value });
    if (rows.size === 0) continue;
    const name = latin1Of(stored);
    // Later commands of the page that read this row must see the new value.
    if (rows.has(name)) rows.set(name, value ?? undefined);
  }
  const outcome: Outcome = { kind: 'applied', reply: applied.reply };
  return { entry, command, outcome, events: applied.events };
}

function readSetOf(group: number, command: Command | undefined, machine: StateMachine): ReadSet {
  if (command === undefined || command.slot < META) return READS_NOTHING;
  const { slot, body } = command;
  const keys = machine.readSet(slot, body);
  if (keys.length === 0) return READS_NOTHING;
  const stored = keys.map((key) => rowKey(group, storedSlotOf(machine, slot, key), key));
  return new Map(stored.map((key) => [latin1Of(key), key]));
}

async function loadRows(readSets: readonly ReadSet[], { getMany }: ApplyPorts): Promise<Rows> {
  const reading = readSets.filter((readSet) => readSet.size > 0);
  if (reading.length === 0) return new Map();
  const keys = new Map(reading.flatMap((readSet) => [...readSet]));
  const values = await getMany([...keys.values()]);
  return new Map([...keys.keys()].map((name, at) => [name, values[at]]));
}

function ownsSlot(group: number, slot: number, slots: GroupSlots): boolean {
  if (slot === META) return group === 0;
  return slots.ranges.some((range) => slot >= range.first && slot <= range.last);
}

/**
 * Rows that belong to the group itself are stored like those of the META slot, without a slot in their key.
 */
function storedSlotOf(
  { groupKeys = [], groupPrefixes = [] }: StateMachine,
  slot: number,
  key: Uint8Array,
): number {
  const isOfGroup =
    groupKeys.some((known) => known.length === key.length && startsWith(key, known)) ||
    groupPrefixes.some((prefix) => startsWith(key, prefix));
  return isOfGroup ? META : slot;
}

function startsWith(key: Uint8Array, prefix: Uint8Array): boolean {
  for (let at = 0; at < prefix.length; at += 1) if (key[at] !== prefix[at]) return false;
  return true;
}
