// Transfers bytes from the memory of one process to that of another, for comparison with the engine.
import type { CpuByProcess } from './cpu-by-process.ts';
import type { Transfer } from './transfer.ts';

export interface MemoryEndpoint {
  /** Creates random bytes to send, and resolves to their SHA-256 in hex. */
  createData(bytes: number): Promise<string>;
  /** Allocates the memory for the bytes that will arrive. */
  expect(bytes: number): Promise<void>;
  /** Tells the sender to start, and resolves to the milliseconds until all bytes have arrived. */
  receive(): Promise<number>;
  digest(): Promise<string>;
  cpu(): Promise<CpuByProcess>;
  stop(): Promise<void>;
}

/** The endpoints must already be connected. */
export async function memoryTransfer(
  sender: MemoryEndpoint,
  receiver: MemoryEndpoint,
  bytes: number,
): Promise<Transfer> {
  const sent = await sender.createData(bytes);
  return {
    prepare: () => receiver.expect(bytes),
    send: () => receiver.receive(),
    digests: async () => ({ sent, received: await receiver.digest() }),
    cpu: async () => new Map([...(await sender.cpu()), ...(await receiver.cpu())]),
    stop: async () => void (await Promise.all([sender.stop(), receiver.stop()])),
  };
}
