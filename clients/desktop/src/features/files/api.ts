// Declares the library's calls for files.

import type { Sent } from '../../agent/pool-events.ts';
import type { Choice, MessageId, WriteOptions } from '../../library/api.ts';

export interface FileLink {
  readonly id: string;
  /** Anybody who has this link can download the file while the agent runs. */
  readonly link: string;
  readonly expiresMs: number;
}

export interface SendOptions extends WriteOptions {
  /**
   * If true, the agent makes no copy of a file or folder of 4 MiB or more. The original must then stay unchanged until
   * others have downloaded it.
   */
  readonly inPlace?: boolean | undefined;
}

declare module '../../library/api.ts' {
  interface Agent {
    /** Offers a file or a folder. Resolves when the agent has read it. */
    send(pool: Choice, path: string, options?: SendOptions): Promise<Sent>;
    /**
     * Saves a file or folder under a safe name, without overwriting anything, and resolves to its path. Waits until a
     * device that has the file is online. Rejects with the abort reason if `signal` aborts.
     */
    save(
      message: MessageId,
      directory: string,
      options?: { readonly signal?: AbortSignal | undefined },
    ): Promise<string>;
    /** Deletes the agent's copy of a file, or cancels its download. Saved files and originals stay. */
    deleteHere(message: MessageId): Promise<void>;
    /**
     * Creates a link with which somebody without an account can download a file. The agent must have the whole file.
     * The link works for `lifeMs`, by default for one day.
     */
    link(
      message: MessageId,
      options?: { readonly lifeMs?: number | undefined; readonly once?: boolean | undefined },
    ): Promise<FileLink>;
    /** Revokes a file link, so that it no longer works. */
    unlink(link: Choice): Promise<void>;
  }
}
