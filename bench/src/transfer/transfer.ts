// Measures a transfer between two endpoints: its duration, and the CPU time of both. Fails if the
// received bytes differ from those that were sent.
import { type CpuByProcess, cpuSpent } from './cpu-by-process.ts';

const MIB = 2 ** 20;
const GIB = 2 ** 30;
/** A transfer slower than this has failed. */
const MIB_PER_SECOND_MIN = 0.5;
const GRACE_MS = 60_000;

/** Two connected endpoints that have not sent anything yet. */
export interface Transfer {
  /** Resolves when the clock has started. */
  begin(): Promise<void>;
  /** Resolves to the duration in milliseconds when all bytes have arrived. */
  arrived(): Promise<number>;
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

/** Measures the transfer and stops both endpoints, also after an error. */
export async function measureTransfer(
  transfer: Transfer,
  bytes: number,
  mibPerSecondMin = MIB_PER_SECOND_MIN,
): Promise<TransferResult> {
  try {
    const timeoutMs = GRACE_MS + (bytes / MIB / mibPerSecondMin) * 1000;
    return await withTimeout(timeoutMs, measure(transfer, bytes));
  } finally {
    await transfer.stop();
  }
}

async function measure(transfer: Transfer, bytes: number): Promise<TransferResult> {
  await transfer.begin();
  const before = await transfer.cpu();
  const elapsedMs = await transfer.arrived();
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
