// A cluster of five nodes as it is just after the last two have joined: they are learners.

import { VOTER_TARGET_CLUSTER_VERSION } from '../src/meta/voter-target.ts';
import { createStores, evenSlotTable, generateNodes } from '../src/node/init-cluster.ts';
import { prepareDataDir } from '../src/node/node-files.ts';
import { storeRows } from '../src/node/store-rows.ts';
import type { InitOptions, InitResult } from '../src/options.ts';

export async function initFive(options: InitOptions): Promise<InitResult> {
  const {
    dataDirs,
    shardGroups = 16,
    level: clusterVersion = VOTER_TARGET_CLUSTER_VERSION,
  } = options;
  for (const dataDir of dataDirs) await prepareDataDir(dataDir);
  const made = await generateNodes(options);
  const nodes = made.nodes.map(({ node }) => node);
  const ids = nodes.map(({ id }) => id);
  const configuration = { voters: ids.slice(0, 3), outgoing: [], learners: ids.slice(3) };
  const slotTable = evenSlotTable(shardGroups);
  return await createStores(
    made,
    storeRows(nodes, { slotTable, configuration, level: clusterVersion }),
  );
}
