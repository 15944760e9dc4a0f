// [APP-4] The credentials in the line that `rockpool pools app-pass` prints.

import { toBase64url } from '@rockpool/protocol';
import { decodeProgramPass } from '@rockpool/protocol/app';
import { ECDSA } from './keys.ts';
import type { Credentials } from './platform.ts';
import { RoomError } from './room-error.ts';

export async function readProgramPass(
  line: string,
): Promise<{ readonly server: string; readonly credentials: Credentials }> {
  const decoded = decodeProgramPass(line);
  if (!decoded.ok) throw new RoomError(decoded.code, decoded.detail);
  const { server, grant, secret } = decoded.value;
  const [x, y] = [grant.pass.key.subarray(1, 33), grant.pass.key.subarray(33)];
  const jwk = {
    kty: 'EC',
    crv: 'P-256',
    d: toBase64url(secret),
    x: toBase64url(x),
    y: toBase64url(y),
  };
  const key = await crypto.subtle.importKey('jwk', jwk, ECDSA, false, ['sign']).catch((cause) => {
    throw new RoomError('APP_PASS_INVALID', 'its key is damaged', cause);
  });
  return { server, credentials: { grant, key } };
}
