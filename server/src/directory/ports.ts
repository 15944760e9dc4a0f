// Declares the interfaces between the directory and the cluster that runs it. The interfaces repeat types of the
// cluster, because the directory imports only the protocol package and could run on another store.

import type { SignatureCheck } from '@rockpool/protocol';

export type Bytes = Uint8Array;

/** The meta group's application rows are addressed with this slot number. */
export const META_SLOT = -1;

export interface Row {
  readonly key: Bytes;
  readonly value: Bytes | null;
}

export interface ApplyContext {
  readonly group: number;
  readonly slot: number;
  readonly index: number;
  readonly term: number;
  readonly entryTimeMs: number;
  /** The cluster version when the command was proposed. The outcome of a command under a released version never changes. */
  readonly ruleVersion: number;
}

export interface Applied {
  readonly writes: readonly Row[];
  readonly reply: Bytes;
  readonly events: readonly Bytes[];
}

export interface StateMachine {
  /** The keys of rows that belong to a whole group and not to one of its slots. */
  readonly groupKeys: readonly Bytes[];
  /** Rows whose keys have these prefixes also belong to the whole group. */
  readonly groupPrefixes: readonly Bytes[];
  /** The key prefixes of rows that are scanned across all slots of a group. There are few such rows. */
  readonly indexedPrefixes: readonly Bytes[];
  readSet(slot: number, command: Bytes): readonly Bytes[];
  apply(rows: (key: Bytes) => Bytes | undefined, command: Bytes, context: ApplyContext): Applied;
}

/** Returns true if all signatures are valid. The function must be synchronous and have no side effects. */
export type VerifyChecks = (checks: readonly SignatureCheck[]) => boolean;

/** Reads a node's applied rows. */
export interface RowReader {
  get(slot: number, key: Bytes): Promise<Bytes | undefined>;
  getOfGroup(group: number, key: Bytes): Promise<Bytes | undefined>;
  groupOf(slot: number): number;
  scan(
    slot: number,
    options: { readonly prefix: Bytes; readonly after?: Bytes; readonly limit: number },
  ): Promise<readonly Row[]>;
}

/** Scans rows across all slots of one group. */
export interface GroupReader {
  scanGroup(
    group: number,
    options: {
      readonly prefix: Bytes;
      readonly after?: { readonly slot: number; readonly key: Bytes };
      readonly limit: number;
    },
  ): Promise<readonly { readonly slot: number; readonly key: Bytes; readonly value: Bytes }[]>;
}
