// The clients whose latency is measured. They send signals at a fixed rate, whether or not the earlier ones have arrived.
import { setTimeout as sleep } from 'node:timers/promises';
import { percentile } from '../raft/percentile.ts';
import { DEVICES_PER_POOL, SIGNAL_BYTES } from '../signal/load-shape.ts';
import { rockpoolClients } from '../signal/rockpool-client.ts';
import type { Listener } from '../signal/signal-client.ts';

const SIGNAL_EVERY_MS = 2;
const ARRIVAL_MAX_MS = 20_000;

/** Resolves to the 99th percentile, in ms, of the signals that were sent while `work` ran. Rejects if one was lost. */
export type P99During = (work: () => Promise<unknown>) => Promise<number>;

export async function connectBystanders(port: number, membersPath: string): Promise<P99During> {
  let latenciesMs: number[] = [];
  let failure = 'no error';
  const listener: Listener = {
    onSignal: (_at, _from, body) => latenciesMs.push(performance.now() - Number(body)),
    onError: (reason) => {
      failure = reason;
    },
  };
  const open = rockpoolClients([port], membersPath);
  const clients = await Promise.all(
    Array.from({ length: DEVICES_PER_POOL }, (_, at) => open(at, listener)),
  );
  return async (work) => {
    latenciesMs = [];
    let sent = 0;
    const timer = setInterval(() => {
      const from = clients[sent++ % clients.length];
      const to = clients[sent % clients.length];
      if (to !== undefined) from?.send(to, `${performance.now()}`.padEnd(SIGNAL_BYTES));
    }, SIGNAL_EVERY_MS);
    await work().finally(() => clearInterval(timer));
    const endMs = performance.now() + ARRIVAL_MAX_MS;
    while (latenciesMs.length < sent) {
      if (performance.now() > endMs) throw new Error(`signals of bystanders were lost: ${failure}`);
      await sleep(SIGNAL_EVERY_MS);
    }
    return percentile(latenciesMs, 0.99);
  };
}
