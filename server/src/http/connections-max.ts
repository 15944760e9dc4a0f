// Limits the number of connections by the number of files that the process may open. Each connection uses a file
// descriptor, and the database must always be able to open its tables.

import { readFileSync } from 'node:fs';
import type { Server } from 'node:net';

/**
 * This many file descriptors are reserved for other uses: up to 1,000 LevelDB tables, and a few for peers, STUN and the
 * node itself.
 */
const FILES_RESERVED = 1_200;
/** If the limit on open files is low, at most this share of it is reserved. */
const RESERVED_SHARE_MAX = 0.5;
/**
 * The kernel queues this many connections until the node accepts them; Linux caps the number at net.core.somaxconn.
 * Further clients retry only after seconds.
 */
export const LISTEN_BACKLOG = 16_384;

export interface ConnectionLimitOptions {
  /** The default is as many connections as the limit on open files allows. */
  readonly max?: number | undefined;
  readonly log: { warn(details: object, message: string): void };
  /** Is called for each connection that is refused because of the limit. */
  refused(): void;
}

/** Logs only the first refusal: many may follow, and the metrics count them. */
export function limitConnections(
  server: Server,
  { max = connectionsMax(), log, refused }: ConnectionLimitOptions,
): void {
  if (max === undefined) return;
  server.maxConnections = max;
  server.on('drop', refused);
  server.once('drop', () => {
    log.warn(
      { max },
      'client connections are refused: raise the limit of open files of this process',
    );
  });
}

/** Returns undefined if the limit on open files is unknown or there is no limit. */
export function connectionsMax(limits = readLimits()): number | undefined {
  const files = Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1]);
  if (!Number.isSafeInteger(files)) return undefined;
  return Math.max(1, files - Math.min(FILES_RESERVED, Math.ceil(files * RESERVED_SHARE_MAX)));
}

/**
 * Returns the process's resource limits on Linux, and an empty string elsewhere. The soft limit on open files needs no
 * raising, because Node.js raises it to the hard limit at startup.
 */
function readLimits(): string {
  try {
    return readFileSync('/proc/self/limits', 'utf8');
  } catch {
    return '';
  }
}
