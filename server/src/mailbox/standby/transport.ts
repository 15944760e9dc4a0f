// Defines the connection between two mailboxes, as replication needs it. peer-transport.ts has the real implementation.

export interface Transport {
  readonly closed: AbortSignal;
  /** Resolves with undefined if the answer has no body. Rejects unless the request succeeds. */
  ask(path: string, timeoutMs: number, body?: Uint8Array): Promise<Uint8Array | undefined>;
  close(): void;
}

/** The other mailbox has answered 404, for example to a request for pool backups if it stores none on its own disk. */
export class UnknownRequest extends Error {}

/** The other machine has refused or reset the connection, as it does when the process has ended. */
export class PortClosed extends Error {}

/** The other mailbox cannot parse the request, for example because it runs an earlier release. */
export class NotUnderstood extends Error {}

/** The other mailbox's disk is full. */
export class NoSpace extends Error {}

export function unlessUnknown(error: unknown): undefined {
  if (!(error instanceof UnknownRequest)) throw error;
}
