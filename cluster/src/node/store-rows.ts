// The first rows of every new store: nodes, slot table, and the start of each group.

import type { Operation } from '@rockpool/storage';
import type { Configuration } from '../core/entry.ts';
import { encodeGroupSlots, encodeLogBase } from '../format/group-records.ts';
import { KEY_KIND, storeKey } from '../format/store-key.ts';
import {
  CLUSTER_ROW,
  clusterRowKey,
  clusterVersionRow,
  encodeNode,
  encodeSlotTable,
  nodeRowKey,
} from '../meta/meta-records.ts';
import type { NewNode, SlotTable } from '../ports.ts';

export interface FirstState {
  readonly slotTable: SlotTable;
  /** Of every group at index 0. */
  readonly configuration: Configuration;
  readonly level: number;
}

export function storeRows(
  nodes: readonly NewNode[],
  { slotTable: table, configuration, level: clusterVersion }: FirstState,
): Operation[] {
  const rows: Operation[] = nodes.map((node) => {
    return { key: nodeRowKey(node.id), payload: encodeNode(node) };
  });
  rows.push({ key: clusterRowKey(CLUSTER_ROW.slotTable), payload: encodeSlotTable(table) });
  rows.push(clusterVersionRow(clusterVersion));
  for (let group = 0; group <= table.shardGroups; group += 1) {
    const ranges = table.assignments.filter((assignment) => assignment.group === group);
    const slots = encodeGroupSlots({ epoch: table.epoch, ranges });
    const start = encodeLogBase({ index: 0, term: 0, checksum: 0, entryTimeMs: 0, configuration });
    rows.push({ key: storeKey(KEY_KIND.slots, group), payload: slots });
    rows.push({ key: storeKey(KEY_KIND.logBase, group), payload: start });
    rows.push({ key: storeKey(KEY_KIND.applied, group), payload: start });
  }
  return rows;
}
