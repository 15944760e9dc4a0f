// Records what operators did at this node: one JSON line for each command that changes something, in the node's data
// directory.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { BoundedLog, PREVIOUS_LOG_SUFFIX } from '../bounded-log.ts';
import {
  type ControlAnswer,
  type ControlRequest,
  type ControlStream,
  isMutatingRequest,
} from './control-messages.ts';
import type { ControlHandler } from './control-server.ts';

const FILE = 'audit.log';
/** This size holds about 5,000 commands. The previous log file is kept too. */
const FILE_BYTES_MAX = 1_000_000;

/** An entry also has the fields of the request, none of which is a secret. */
export interface AuditEntry {
  readonly time: string;
  /** The name of the node that ran the command. */
  readonly node: string;
  readonly by: string;
  readonly act: string;
  /** The result is `done`, or the code of the refusal. */
  readonly result: string;
  readonly [field: string]: string;
}

type Handle = (request: ControlRequest) => Promise<ControlAnswer | ControlStream>;

/** Wraps `handle` so that each request that changes something is logged with its result, before the operator gets the answer. */
export function withAuditLog(
  dataDir: string,
  node: string,
  handle: Handle,
): ControlHandler['handle'] {
  const log = new BoundedLog(join(dataDir, FILE), FILE_BYTES_MAX);
  return async (request, by) => {
    if (!isMutatingRequest(request)) return handle(request);
    // The fields of these two requests are not logged: a mistaken setting may contain a password, and a few privacy
    // notices would fill the log.
    const isBare = request.op === 'reload' || request.op === 'set-operator';
    const { op: act, ...fields } = isBare ? { op: request.op } : request;
    const write = (result: string) => {
      const time = new Date().toISOString();
      const line = JSON.stringify({ time, node, by, act, ...fields, result });
      return new Promise((written) => log.write(`${line}\n`, written));
    };
    try {
      const handled = await handle(request);
      const answer = 'answer' in handled ? handled.answer : handled;
      await write(answer.ok ? 'done' : answer.code);
      return handled;
    } catch (error) {
      await write('INTERNAL');
      throw error;
    }
  };
}

/** Returns one node's audit entries, oldest first. Throws if the directory cannot be read. */
export function readAuditLog(dataDir: string): readonly AuditEntry[] {
  const path = join(dataDir, FILE);
  return [`${path}${PREVIOUS_LOG_SUFFIX}`, path].flatMap((file) =>
    linesOf(file).flatMap(readEntry),
  );
}

function linesOf(path: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8').split('\n');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return [];
    throw error;
  }
}

/** Returns no entry for a line that was cut off when the machine stopped. */
function readEntry(line: string): readonly AuditEntry[] {
  try {
    return [JSON.parse(line) as AuditEntry];
  } catch {
    return [];
  }
}
