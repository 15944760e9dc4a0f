// The library's calls for files.

import type { Sent } from '../../agent/pool-events.ts';
import type { Choice, MessageId, WriteOptions } from '../../library/api.ts';

export interface FileLink {
  readonly id: string;
  /** Whoever has it gets the file, while the agent runs. */
  readonly link: string;
  readonly expiresMs: number;
}

export interface SendOptions extends WriteOptions {
  /** The agent makes no copy of a file or folder of 4 MiB or more. The original must stay unchanged until others have it. */
  readonly inPlace?: boolean | undefined;
}

declare module '../../library/api.ts' {
  interface Agent {
    /** Offers a file or a folder. Resolves when the agent has read it. */
    send(pool: Choice, path: string, options?: SendOptions): Promise<Sent>;
    /**
     * Saves a file or folder under a safe name that replaces no other, and resolves to its path. Waits until a device that has the file
     * is online, or rejects with the reason of `signal`.
     */
    save(
      message: MessageId,
      directory: string,
      options?: { readonly signal?: AbortSignal | undefined },
    ): Promise<string>;
    /** Deletes the agent's copy of a file, or cancels its download. Saved files and originals stay. */
    deleteHere(message: MessageId): Promise<void>;
    /** A link to a file that the agent has completely, for somebody without an account. It works for a day, or `lifeMs`. */
    link(
      message: MessageId,
      options?: { readonly lifeMs?: number | undefined; readonly once?: boolean | undefined },
    ): Promise<FileLink>;
    /** Makes such a link useless. */
    unlink(link: Choice): Promise<void>;
  }
}
