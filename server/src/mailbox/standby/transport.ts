// The way from one mailbox to another, as replication needs it. peer-transport.ts has the real one.

export interface Transport {
  readonly closed: AbortSignal;
  /** Resolves to undefined if the answer has no content. Rejects unless it is a success. */
  ask(path: string, timeoutMs: number, body?: Uint8Array): Promise<Uint8Array | undefined>;
  close(): void;
}

/** The other mailbox has no such request: it keeps no backups in a directory. */
export class UnknownRequest extends Error {}

/** The other machine has refused or reset the connection, as it does when the process has ended. */
export class PortClosed extends Error {}

/** The other mailbox cannot read the request, as when it is of an earlier release. */
export class NotUnderstood extends Error {}

/** The other mailbox's disk is full. */
export class NoSpace extends Error {}

export function unlessUnknown(error: unknown): undefined {
  if (!(error instanceof UnknownRequest)) throw error;
}
