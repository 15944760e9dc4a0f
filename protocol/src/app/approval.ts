// How a pass reaches its app: in the fragments of two addresses for a page, and as one line of text for a program.

import { fromBase64url, toBase64url } from '../encoding/base64url.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { type Cbor, decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';
import { bytes, map, oneOf, type Schema, type SchemaType, text } from '../encoding/schema.ts';
import { type AppResult, refuseApp } from './errors.ts';
import { isAppOrigin } from './origin.ts';
import { type AppGrant, appGrantSchema } from './pass.ts';

/** An app opens `SERVER/#app=REQUEST`. */
export const APP_REQUEST_PREFIX = 'app=';
/** `GET PATH?origin=` answers `{isAllowed}`. */
export const APP_ORIGIN_PATH = '/app-origin';
const ANSWER_PREFIX = 'rockpool-pass=';
const REFUSED = 'refused';
const PROGRAM_PREFIX = 'rockpool-pass-';
const ADDRESS_BYTES_MAX = 4096;
const TEXT_CHARS_MAX = 8192;
/** The origin ends at the first slash after the host, so no other reader of the address can find another one. */
const ADDRESS = /^(https?:\/\/[^/]+)\/[!"$-~]*$/;

const requestSchema = map({ v: oneOf(1), returnTo: text(ADDRESS_BYTES_MAX), key: bytes(65) });

export interface AppRequest {
  /** The app's address, without a fragment. */
  readonly returnTo: string;
  /** The origin of `returnTo`. The approval shows it, and the pass names it. */
  readonly origin: string;
  readonly key: Bytes;
}

/** Returns the fragment without its '#'. */
export function encodeAppRequest({ returnTo, key }: Omit<AppRequest, 'origin'>): string {
  return encodeText(APP_REQUEST_PREFIX, { v: 1, returnTo, key });
}

/** [APP-3] Takes the fragment without its '#'. Never throws. */
export function decodeAppRequest(fragment: string): Result<AppRequest> {
  const request = decodeText(APP_REQUEST_PREFIX, fragment, requestSchema);
  if (request === undefined) return refuse('PROTOCOL_MALFORMED', 'not the request of an app');
  const { returnTo, key } = request;
  const origin = ADDRESS.exec(returnTo)?.[1] ?? '';
  if (!isAppOrigin(origin)) return refuse('PROTOCOL_MALFORMED', 'an app needs https or localhost');
  return accept({ returnTo, origin, key });
}

/** The address to which the approval sends the browser. */
export function appAnswerAddress({ returnTo }: AppRequest, answer: AppGrant | 'refused'): string {
  return `${returnTo}#${answer === REFUSED ? ANSWER_PREFIX + REFUSED : encodeText(ANSWER_PREFIX, answer)}`;
}

/** Takes the fragment without its '#'. Undefined if it is not an answer. */
export function decodeAppAnswer(fragment: string): AppResult<AppGrant> | undefined {
  if (!fragment.startsWith(ANSWER_PREFIX)) return undefined;
  if (fragment === ANSWER_PREFIX + REFUSED) return refuseApp('APP_REFUSED', 'the member refused');
  const grant = decodeText(ANSWER_PREFIX, fragment, appGrantSchema);
  return grant
    ? { ok: true, value: grant }
    : refuseApp('APP_PASS_INVALID', 'the answer is damaged');
}

const programPassSchema = map({
  v: oneOf(1),
  /** The origin of the servers. */
  server: text(ADDRESS_BYTES_MAX),
  grant: appGrantSchema,
  /** The private scalar of the pass's key. */
  secret: bytes(32),
});
export type ProgramPass = Omit<SchemaType<typeof programPassSchema>, 'v'>;

/** [APP-4] */
export function encodeProgramPass({ server, grant, secret }: ProgramPass): string {
  return encodeText(PROGRAM_PREFIX, { v: 1, server, grant, secret });
}

export function decodeProgramPass(line: string): AppResult<ProgramPass> {
  const pass = decodeText(PROGRAM_PREFIX, line.trim(), programPassSchema);
  return pass
    ? { ok: true, value: pass }
    : refuseApp('APP_PASS_INVALID', 'the text is incomplete, or no pass');
}

function encodeText(prefix: string, value: Cbor): string {
  return prefix + toBase64url(encodeCbor(value));
}

function decodeText<T>(prefix: string, line: string, schema: Schema<T>): T | undefined {
  if (!line.startsWith(prefix) || line.length > TEXT_CHARS_MAX) return undefined;
  const encoded = fromBase64url(line.slice(prefix.length));
  const decoded = encoded && decodeCbor(encoded, schema, encoded.length);
  return decoded?.ok ? decoded.value : undefined;
}
