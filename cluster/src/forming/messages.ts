// The requests and answers of forming, [FORM-2].

import { ByteReader, ByteWriter, fromHex, toHex } from '../format/bytes.ts';
import { decodeJoinAnswer, encodeJoinAnswer } from '../joining/join-messages.ts';
import { validateNode } from '../joining/validate-node.ts';
import { encodeNode } from '../meta/meta-records.ts';
import { decodeCanonicalNode } from '../meta/sent-nodes.ts';
import type { NewNode } from '../ports.ts';
import type { Answer } from './decisions.ts';

const REQUEST = { status: 1, join: 2, found: 3 } as const;
const ANSWER = { member: 1, empty: 2, failure: 3 } as const;
const NO_NODE = '00'.repeat(16);
const TEXT_BYTES_MAX = 4_096;

export interface JoinRequest {
  readonly kind: 'join';
  readonly node: NewNode;
  /** Of the process that asks. */
  readonly boot: string;
  /** The listed node whose place the new one takes. */
  readonly former?: string | undefined;
}

export type FormRequest =
  | { readonly kind: 'status' }
  | JoinRequest
  /** `order` is the application's, and says what the cluster begins with. */
  | { readonly kind: 'found'; readonly order: string };

export function encodeFormRequest(request: FormRequest): Uint8Array {
  const kind = Uint8Array.of(REQUEST[request.kind]);
  if (request.kind === 'status') return kind;
  if (request.kind === 'found') return Buffer.concat([kind, Buffer.from(request.order)]);
  const { node, boot, former = NO_NODE } = request;
  return Buffer.concat([kind, fromHex(boot + former + node.id), encodeNode(node)]);
}

export function decodeFormRequest(bytes: Uint8Array): FormRequest | undefined {
  const reader = new ByteReader(bytes);
  switch (reader.u8()) {
    case REQUEST.status:
      return reader.complete ? { kind: 'status' } : undefined;
    case REQUEST.found:
      return { kind: 'found', order: Buffer.from(reader.rest()).toString() };
    case REQUEST.join: {
      const [boot, former] = [toHex(reader.bytes(16)), toHex(reader.bytes(16))];
      const node = decodeCanonicalNode(toHex(reader.bytes(16)), reader.rest());
      if (!reader.complete || node === undefined || validateNode(node).length > 0) return undefined;
      return { kind: 'join', node, boot, ...(former !== NO_NODE && { former }) };
    }
    default:
      return undefined;
  }
}

export function encodeFormAnswer(answer: Answer): Uint8Array {
  const kind = Uint8Array.of(ANSWER[answer.kind]);
  if (answer.kind === 'member') {
    const view = encodeJoinAnswer({ ok: true, view: answer.view });
    return Buffer.concat([kind, Uint8Array.of(answer.voters), view]);
  }
  if (answer.kind === 'failure')
    return Buffer.concat([kind, ...texts(answer.code, answer.message)]);
  const { boot, size, isBusy, address, backup } = answer;
  const flags = Uint8Array.of(size, isBusy ? 1 : 0);
  return Buffer.concat([kind, fromHex(boot), flags, ...texts(address, backup)]);
}

export function decodeFormAnswer(bytes: Uint8Array): Answer | undefined {
  const reader = new ByteReader(bytes);
  const text = () => Buffer.from(reader.bytes(reader.u16())).toString();
  const whole = (answer: Answer) => (reader.complete ? answer : undefined);
  switch (reader.u8()) {
    case ANSWER.member: {
      const [voters, joined] = [reader.u8(), decodeJoinAnswer(reader.rest())];
      return joined?.ok ? { kind: 'member', view: joined.view, voters } : undefined;
    }
    case ANSWER.empty: {
      const [boot, size, isBusy] = [toHex(reader.bytes(16)), reader.u8(), reader.u8() !== 0];
      return whole({ kind: 'empty', boot, size, isBusy, address: text(), backup: text() });
    }
    case ANSWER.failure:
      return whole({ kind: 'failure', code: text(), message: text() });
    default:
      return undefined;
  }
}

/** An error as an answer. The message of a coded error begins with its code. */
export function failureOf(error: unknown): Answer {
  const { code = 'INTERNAL' } = error as { readonly code?: string };
  return { kind: 'failure', code, message: error instanceof Error ? error.message : String(error) };
}

function texts(...values: readonly string[]): Uint8Array[] {
  return values.map((value) => {
    const bytes = Buffer.from(value).subarray(0, TEXT_BYTES_MAX);
    return new ByteWriter(2 + bytes.length).u16(bytes.length).bytes(bytes).finish();
  });
}
