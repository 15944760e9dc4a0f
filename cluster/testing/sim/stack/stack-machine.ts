// The state machine of the simulation with whole nodes: the key-value store, plus two kinds of rows in each
// slot. One counts the applied entries by rule version; the others hold the newest counts and are deleted
// after a while. They reveal entries that were applied twice, skipped or applied by the wrong rules, and rows
// that should have been deleted.

import type { StateMachine } from '../../../src/ports.ts';
import { kvMachine } from '../../key-value/kv-machine.ts';

/** The newest rule version that this state machine knows. */
export const STACK_CLUSTER_VERSION = 3;

const COUNT_KEY = new Uint8Array(Buffer.from('count'));
const PASSING_KEPT = 8;
const PASSING_BYTES = 40;

export const stackMachine: StateMachine = {
  readSet: (slot, command) => [COUNT_KEY, ...kvMachine.readSet(slot, command)],
  apply: (rows, command, context) => {
    const applied = kvMachine.apply(rows, command, context);
    const before = rows(COUNT_KEY);
    const past = before === undefined ? 0 : Buffer.from(before).readUInt32BE();
    const count = past + context.ruleVersion;
    const value = Buffer.alloc(PASSING_BYTES);
    value.writeUInt32BE(count);
    const passed = Array.from({ length: context.ruleVersion }, (_, at) => ({
      key: passingKey(past + 1 + at - PASSING_KEPT),
      value: null,
    }));
    const writes = [{ key: COUNT_KEY, value }, { key: passingKey(count), value }, ...passed];
    return { ...applied, writes: [...applied.writes, ...writes] };
  },
};

function passingKey(count: number): Uint8Array {
  return new Uint8Array(Buffer.from(`passing ${count}`));
}
