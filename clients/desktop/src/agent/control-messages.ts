// The messages between commands and a running agent. A connection handles one request at a time. The agent answers with
// any number of events and then one result. While a command offers a file, the agent requests slices of it.

import { FILE_BYTES_MAX } from '@rockpool/protocol/limits';
import { uint } from '@rockpool/protocol/shape';
import type { Failure } from '../platform/failure.ts';
import { SLICE_BYTES_MAX } from '../platform/frames.ts';

export const CONTROL_SOCKET = 'agent.sock';
const CONTROL_VERSION = 1;

type Fields = Readonly<Record<string, unknown>>;

/** `op` names the request, and the other fields are its input. */
export type RequestMessage = { readonly op: string } & Fields;

/** Sent instead of a slice if the command cannot read the offered file any more. */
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
  /** Set for a file that is received and is no folder. */
  readonly poolOfFile?: string;
  readonly name: string;
  readonly size: number;
  readonly bytes: number;
  readonly bytesPerSecond: number;
  /** Other devices that have the whole file. For a file that is sent, only the recipients' devices count. */
  readonly devices: number;
  /** Devices that are online and could receive or send the file. */
  readonly online: number;
  /** If no recipient is online: names of some recipients; empty if nobody else is in the pool. */
  readonly awaited?: readonly string[];
  /** Set if a file that is being sent cannot be delivered any more. */
  readonly isOriginalLost?: true;
  /** Of a file that is sent: some of the people whose devices have too little free space for it. */
  readonly withoutSpace?: readonly string[];
  /** Of a file that is sent, if the command has asked for it: how far it is in the mailbox. */
  readonly mailbox?: 'uploading' | 'left' | 'tooLarge' | 'noRoom';
  /** Set while receiving if no connected device has this file, or any other file that is awaited. */
  readonly isUnavailable?: true;
}

export function requestMessage(request: RequestMessage): unknown {
  return { v: CONTROL_VERSION, ...request };
}

export function answerMessage(answer: Answer): unknown {
  return { v: CONTROL_VERSION, ...answer };
}

/** Undefined if the value is no request of this version. The declaration of the request checks its input. Never throws. */
export function readRequest(value: unknown): RequestMessage | undefined {
  const { v, op, ...input } = fieldsOf(value) ?? {};
  return v === CONTROL_VERSION && typeof op === 'string' ? { op, ...input } : undefined;
}

/** Undefined if the value is not a valid answer of this version. Never throws. */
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
