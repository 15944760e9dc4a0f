import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import t from 'tap';

t.test('[ENC-3] each route and frame refuses overfull messages with 32 MB of memory', async (t) => {
  const resourceLimits = { maxOldGenerationSizeMb: 28, maxYoungGenerationSizeMb: 4 };
  const worker = new Worker(new URL('./overfull-messages.ts', import.meta.url), { resourceLimits });
  const [codes] = await once(worker, 'message');
  t.ok(codes.length > 500, `${codes.length} messages`);
  t.same([...new Set(codes)], ['PROTOCOL_MALFORMED']);
});
