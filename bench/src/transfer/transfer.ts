// Measures a transfer between two endpoints: its duration, and the CPU time of both. Fails if the
// received bytes differ from those that were sent.
import { setTimeout as sleep } from 'node:timers/promises';
import { type CpuByProcess, cpuSpent } from './cpu-by-process.ts';

const MIB = 2 ** 20;
const GIB = 2 ** 30;
/** A transfer slower than this has failed. */
const MIB_PER_SECOND_MIN = 0.5;
const GRACE_MS = 60_000;
/** The endpoints are at rest once they use no more CPU time than this in such a period. */
const REST = { ms: 300, cpuSeconds: 0.025 };
const REST_PERIODS_MAX = 30;

/** Two connected endpoints, which can send any number of times. */
export interface Transfer {
  /** Makes the bytes to send, or the space for them. It is not measured. */
  prepare(): Promise<void>;
  /** Resolves to the duration in milliseconds when all bytes have arrived. */
  send(): Promise<number>;
  /** The SHA-256 of the sent and of the received bytes, in hex. */
  digests(): Promise<{ readonly sent: string; readonly received: string }>;
  /** The CPU time of all processes of both endpoints. */
  cpu(): Promise<CpuByProcess>;
  stop(): Promise<void>;
}

export interface TransferResult {
  readonly mibPerSecond: number;
  readonly cpuPerGib: number;
}

/** Measures one transfer, and leaves the endpoints running. */
export function measureTransfer(
  transfer: Transfer,
  bytes: number,
  mibPerSecondMin = MIB_PER_SECOND_MIN,
): Promise<TransferResult> {
  const timeoutMs = GRACE_MS + (bytes / MIB / mibPerSecondMin) * 1000;
  return withTimeout(timeoutMs, measure(transfer, bytes));
}

/** A browser still works for seconds after its start, and after it has saved a file. */
async function cpuAtRest(transfer: Transfer): Promise<CpuByProcess> {
  let cpu = await transfer.cpu();
  for (let periods = 0; periods < REST_PERIODS_MAX; periods++) {
    const earlier = cpu;
    await sleep(REST.ms);
    cpu = await transfer.cpu();
    if (cpuSpent(earlier, cpu) <= REST.cpuSeconds) break;
  }
  return cpu;
}

async function measure(transfer: Transfer, bytes: number): Promise<TransferResult> {
  await transfer.prepare();
  const before = await cpuAtRest(transfer);
  const elapsedMs = await transfer.send();
  const after = await transfer.cpu();
  const { sent, received } = await transfer.digests();
  if (sent !== received) throw new Error(`${sent} was sent, but ${received} arrived`);
  return {
    mibPerSecond: bytes / MIB / (elapsedMs / 1000),
    cpuPerGib: cpuSpent(before, after) / (bytes / GIB),
  };
}

export async function withTimeout<Result>(
  timeoutMs: number,
  work: Promise<Result>,
): Promise<Result> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(
      () => reject(new Error(`the transfer was not complete after ${timeoutMs} ms`)),
      timeoutMs,
    );
  });
  try {
    return await Promise.race([work, timeout]);
  } finally {
    clearTimeout(timer);
  }
}
