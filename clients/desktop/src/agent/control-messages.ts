// Defines the messages between commands and a running agent. A connection handles one request at a time. The agent
// answers with any number of events and then one result. While a command offers a file, the agent requests slices of
// the file.

import { FILE_BYTES_MAX } from '@rockpool/protocol/limits';
import { uint } from '@rockpool/protocol/schema';
import type { Failure } from '../platform/failure.ts';
import { SLICE_BYTES_MAX } from '../platform/frames.ts';

export const CONTROL_SOCKET = 'agent.sock';
const CONTROL_VERSION = 1;

type Fields = Readonly<Record<string, unknown>>;

/** `op` names the request, and the other fields are its input. */
export type RequestMessage = { readonly op: string } & Fields;

/** A command sends this message instead of a slice if it can no longer read the offered file. */
export const READ_FAILURE = { op: 'broken' } as const;

export type Answer =
  | { readonly type: 'event'; readonly event: AgentProgress }
  /** Requests a slice of the offered file. */
  | { readonly type: 'read'; readonly offset: number; readonly length: number }
  | { readonly type: 'done'; readonly value: unknown }
  | { readonly type: 'error'; readonly failure: Failure };

/** The progress of a file that is sent to other devices or received by this one. */
export interface AgentProgress {
  readonly entry: string;
  /** The id of the file's pool. It is set only for a single file that is being received, not for a folder. */
  readonly poolOfFile?: string;
  readonly name: string;
  readonly size: number;
  readonly bytes: number;
  readonly bytesPerSecond: number;
  /** The number of other devices that have the whole file. For an outgoing file, only the recipients' devices count. */
  readonly devices: number;
  /** The number of devices that are online and could receive or send the file. */
  readonly online: number;
  /** The names of some recipients, set only while no recipient is online. The list is empty if nobody else is in the pool. */
  readonly awaited?: readonly string[];
  /** Set if a file that is being sent cannot be delivered any more. */
  readonly isOriginalLost?: true;
  /** For an outgoing file, this lists some of the people whose devices have too little free space for the file. */
  readonly withoutSpace?: readonly string[];
  /** The state of an outgoing file's upload to the mailbox, if the command has asked for it. `left` means uploaded. */
  readonly mailbox?: 'uploading' | 'left' | 'tooLarge' | 'noRoom';
  /** Set while receiving if no connected device has this file or any other file that the command waits for. */
  readonly isUnavailable?: true;
}

export function requestMessage(request: RequestMessage): unknown {
  return { v: CONTROL_VERSION, ...request };
}

export function answerMessage(answer: Answer): unknown {
  return { v: CONTROL_VERSION, ...answer };
}

/**
 * Returns undefined if the value is not a request of this version. The input is checked later, by the request's
 * declaration. Never throws.
 */
export function readRequest(value: unknown): RequestMessage | undefined {
  const { v, op, ...input } = fieldsOf(value) ?? {};
  return v === CONTROL_VERSION && typeof op === 'string' ? { op, ...input } : undefined;
}

/** Returns undefined if the value is not a valid answer of this version. Never throws. */
export function readAnswer(value: unknown): Answer | undefined {
  const fields = fieldsOf(value);
  if (fields === undefined || fields['v'] !== CONTROL_VERSION) return undefined;
  const { v: _, type, ...rest } = fields;
  const isValid =
    (type === 'event' && fieldsOf(rest['event']) !== undefined) ||
    (type === 'read' &&
      !uint(FILE_BYTES_MAX)(rest['offset']) &&
      !uint(SLICE_BYTES_MAX)(rest['length'])) ||
    type === 'done' ||
    (type === 'error' && isFailure(rest['failure']));
  return isValid ? ({ type, ...rest } as Answer) : undefined;
}

function isFailure(value: unknown): boolean {
  const failure = fieldsOf(value);
  return ['code', 'message', 'remedy'].every((name) => typeof failure?.[name] === 'string');
}

function fieldsOf(value: unknown): Fields | undefined {
  const object = typeof value === 'object' && value !== null && !Array.isArray(value);
  return object ? (value as Fields) : undefined;
}
