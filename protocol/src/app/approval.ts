// Encodes the request for an app pass and the answer. A web page exchanges both in URL fragments; a program gets its
// pass as one line of text.

import { fromBase64url, toBase64url } from '../encoding/base64url.ts';
import type { Bytes } from '../encoding/bytes.ts';
import { type Cbor, decodeCbor, encodeCbor } from '../encoding/cbor.ts';
import { accept, type Result, refuse } from '../encoding/result.ts';
import { bytes, map, oneOf, type Schema, type SchemaType, text } from '../encoding/schema.ts';
import { type AppResult, refuseApp } from './errors.ts';
import { isAppOrigin } from './origin.ts';
import { type AppGrant, appGrantSchema } from './pass.ts';

/** An app asks for a pass by opening `SERVER/#app=REQUEST`. */
export const APP_REQUEST_PREFIX = 'app=';
/** A GET request for this path with `?origin=` answers `{isAllowed}`: whether the servers allow apps from that origin. */
export const APP_ORIGIN_PATH = '/app-origin';
const ANSWER_PREFIX = 'rockpool-pass=';
const REFUSED = 'refused';
const PROGRAM_PREFIX = 'rockpool-pass-';
const ADDRESS_BYTES_MAX = 4096;
const TEXT_CHARS_MAX = 8192;
/** The pattern requires a slash right after the host, so that no other URL parser can find a different origin in the address. */
const ADDRESS = /^(https?:\/\/[^/]+)\/[!"$-~]*$/;

const requestSchema = map({ v: oneOf(1), returnTo: text(ADDRESS_BYTES_MAX), key: bytes(65) });

export interface AppRequest {
  /** The app's URL, without a fragment. The browser returns there with the answer. */
  readonly returnTo: string;
  /** The origin of `returnTo`. The approval page shows this origin, and the pass names it. */
  readonly origin: string;
  readonly key: Bytes;
}

/** Returns the URL fragment without its '#'. */
export function encodeAppRequest({ returnTo, key }: Omit<AppRequest, 'origin'>): string {
  return encodeText(APP_REQUEST_PREFIX, { v: 1, returnTo, key });
}

/** [APP-3] Decodes a URL fragment, given without its '#'. Never throws. */
export function decodeAppRequest(fragment: string): Result<AppRequest> {
  const request = decodeText(APP_REQUEST_PREFIX, fragment, requestSchema);
  if (request === undefined) return refuse('PROTOCOL_MALFORMED', 'not the request of an app');
  const { returnTo, key } = request;
  const origin = ADDRESS.exec(returnTo)?.[1] ?? '';
  if (!isAppOrigin(origin)) return refuse('PROTOCOL_MALFORMED', 'an app needs https or localhost');
  return accept({ returnTo, origin, key });
}

/** Returns the URL to which the approval page sends the browser, with the answer in the fragment. */
export function appAnswerAddress({ returnTo }: AppRequest, answer: AppGrant | 'refused'): string {
  return `${returnTo}#${answer === REFUSED ? ANSWER_PREFIX + REFUSED : encodeText(ANSWER_PREFIX, answer)}`;
}

/** Decodes a URL fragment, given without its '#'. Returns undefined if the fragment is not an answer to an app's request. */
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
