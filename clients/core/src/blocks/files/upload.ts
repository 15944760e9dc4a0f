// Sends requested blocks on one connection, in order. The next few blocks are read from disk in advance, and sending
// pauses while the channel's buffer is full.

import { BLOCK_FRAME_BYTES_MAX, type Bytes, encodeBlockFrame } from '@rockpool/protocol';
import { freeBuffer } from '../../base/free-buffer.ts';
import type { TransferLimitPort } from '../../base/ports.ts';
import type { FileConnection } from '../../net/mesh/peer.ts';
import { Sender } from '../../net/sender.ts';
import { READ_AHEAD_BLOCKS, REQUESTS_SERVED_MAX } from '../limits.ts';

/** Describes a block that a device may get. If `read` or `proof` fails or has no result, the request is refused. */
export interface ServedBlock {
  /** The caller owns the result. */
  read(): Promise<Bytes | undefined>;
  proof(): Promise<readonly Bytes[] | undefined>;
  onSent(): void;
}

interface Job {
  readonly transfer: number;
  readonly block: ServedBlock;
  data: Promise<Bytes | undefined> | undefined;
}

export class Upload {
  readonly #connection: FileConnection;
  /** One buffer is reused for every frame, because a channel copies what it sends. */
  readonly #frame = new Uint8Array(BLOCK_FRAME_BYTES_MAX);
  readonly #sender: Sender;
  #jobs: Job[] = [];
  #running = false;

  constructor(connection: FileConnection, limits?: TransferLimitPort) {
    this.#sender = new Sender(
      {
        send: (frame) => connection.sendBulk(frame),
        bufferedBytes: () => connection.bulkBufferedBytes,
      },
      limits,
    );
    this.#connection = connection;
  }

  /** `block` is undefined if this device has no such block or may not serve it. */
  request(transfer: number, block: ServedBlock | undefined): void {
    if (block === undefined || this.#jobs.length >= REQUESTS_SERVED_MAX) {
      this.#connection.send({ type: 'proof', transfer });
      return;
    }
    this.#jobs.push({ transfer, block, data: undefined });
    this.pump();
  }

  cancel(transfer: number): void {
    this.#jobs = this.#jobs.filter((job) => job.transfer !== transfer);
  }

  pump(): void {
    if (!this.#running) void this.#run();
  }

  async #run(): Promise<void> {
    this.#running = true;
    while (this.#connection.bulkOpen && this.#sender.hasSpace) {
      for (const ahead of this.#jobs.slice(0, READ_AHEAD_BLOCKS)) ahead.data ??= this.#read(ahead);
      const job = this.#jobs.shift();
      if (job === undefined) break;
      await this.#serve(job);
    }
    this.#running = false;
  }

  async #serve(job: Job): Promise<void> {
    const { transfer, block } = job;
    const [data, hashes] = await Promise.all([
      job.data ?? this.#read(job),
      // The store logs its failure, and the request is refused.
      block.proof().catch(() => undefined),
    ]);
    if (data === undefined || hashes === undefined) {
      this.#connection.send({ type: 'proof', transfer });
      return;
    }
    if (!this.#connection.send({ type: 'proof', transfer, hashes })) return;
    const frameOf = (payload: Bytes, offset: number) =>
      encodeBlockFrame({ transfer, offset, payload }, this.#frame);
    if (!(await this.#sender.send(data, frameOf))) return;
    freeBuffer(data);
    block.onSent();
  }

  #read({ block }: Job): Promise<Bytes | undefined> {
    // The blob port logs its failure, and the request is refused.
    return block.read().catch(() => undefined);
  }
}
