// What one text costs its sender in a pool whose other members are all away. The wrapped key has been sent before.
import { setTimeout as sleep } from 'node:timers/promises';
import type { HttpPort } from '@rockpool/client-core';
import { cpuOf } from '../growth/cpu-of.ts';
import type { Sample } from '../harness/bench.ts';
import { spreadOf } from '../harness/spread.ts';
import { ownerOfLargePool, startSetting } from './setting.ts';

const WARM_UP_TEXTS = 20;
const TEXTS = 15;
/** What a text sets off after it has been uploaded counts too. */
const AFTER_MS = 600;

export async function senderCost(members: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  let bytes = 0;
  const counting = (http: HttpPort): HttpPort => ({
    send(request) {
      const exchange = http.send(request);
      void exchange.answer.then((answer) => {
        bytes += (request.body?.length ?? 0) + (answer?.body.length ?? 0);
      });
      return exchange;
    },
  });
  const { owner: sender } = await ownerOfLargePool(await startSetting(running), members, counting);
  const leave = async (text: string) => {
    await sender.say(text);
    await sender.untilUploaded();
  };
  for (let at = 0; at < WARM_UP_TEXTS; at++) await leave(`before ${at}`);
  await sleep(AFTER_MS);
  bytes = 0;
  const costs: number[] = [];
  while (costs.length < TEXTS)
    costs.push(await cpuOf(() => leave(`text ${costs.length}`).then(() => sleep(AFTER_MS))));
  return {
    [`senderCpuMs.${members}`]: spreadOf(costs).median,
    [`senderBytes.${members}`]: bytes / TEXTS,
  };
}
