// What one text costs its sender in a pool whose other members are all away. The key has been granted before.
import { setTimeout as sleep } from 'node:timers/promises';
import { createDeviceKeys, type HttpPort, MemoryKeys } from '@rockpool/client-core';
import { signInAs } from '@rockpool/client-core/testing';
import { fromBase64url } from '@rockpool/protocol';
import { cpuOf } from '../growth/cpu-of.ts';
import { LargePool } from '../growth/members-workload.ts';
import type { Sample } from '../harness/bench.ts';
import { spreadOf } from '../harness/spread.ts';
import { succeed } from './engine-device.ts';
import { startSetting } from './setting.ts';

const WARM_UP_TEXTS = 20;
const TEXTS = 15;
/** What a text sets off after it has been left counts too. */
const AFTER_MS = 600;

export async function senderCost(members: number): Promise<Sample> {
  await using running = new AsyncDisposableStack();
  const { cluster, port, device } = await startSetting(running);
  const token = fromBase64url((await cluster.firstAdminLink()).split('#admin=')[1] ?? '');
  if (token === undefined) throw new Error('there is no first-admin link');
  const node = { port, origin: cluster.origin, host: 'localhost', rpId: 'localhost' };
  const pool = await LargePool.create(node, token);
  await pool.addMembers(members - 1);
  const { owner, realm } = await pool.leave();

  const sender = await device('sender');
  const { http, store } = sender.platform;
  if (http === undefined) throw new Error('the device has no HTTP');
  const keys = new MemoryKeys();
  await signInAs({ store, keys }, realm, owner);
  let bytes = 0;
  const counting: HttpPort = {
    send(request) {
      const exchange = http.send(request);
      void exchange.answer.then((answer) => {
        bytes += (request.body?.length ?? 0) + (answer?.body.length ?? 0);
      });
      return exchange;
    },
  };
  sender.start({ http: counting, keys: createDeviceKeys(crypto.subtle, keys) });
  await sender.untilPool('all are known', (it) => it.members.length === members);
  await sender.until('the mailbox is known', ({ me }) => me?.mailbox !== undefined);
  succeed(await sender.rockpool.setMailbox(sender.poolId, true));
  const leave = async (text: string) => {
    await sender.say(text);
    await sender.untilLeft();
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
