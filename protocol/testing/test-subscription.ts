// A browser's subscription to Web Push. It decrypts by RFC 8291 with other code than the senders use.

import { createDecipheriv, createECDH, hkdfSync, randomBytes } from 'node:crypto';

export interface TestSubscription {
  readonly endpoint: string;
  readonly key: Uint8Array;
  readonly auth: Uint8Array;
  /** Throws where a browser would drop the message. */
  decrypt(body: Uint8Array): Uint8Array;
}

export function createTestSubscription(endpoint: string): TestSubscription {
  const ecdh = createECDH('prime256v1');
  const key = new Uint8Array(ecdh.generateKeys());
  const auth = new Uint8Array(randomBytes(16));
  const hkdf = (secret: Uint8Array, salt: Uint8Array, info: string | Buffer, length: number) =>
    Buffer.from(hkdfSync('sha256', secret, salt, info, length));
  return {
    endpoint,
    key,
    auth,
    decrypt(bytes) {
      const body = Buffer.from(bytes);
      const [salt, sender, record] = [
        body.subarray(0, 16),
        body.subarray(21, 86),
        body.subarray(86),
      ];
      if (body[20] !== 65 || body.readUInt32BE(16) < record.length) throw new Error('wrong header');
      const info = Buffer.concat([Buffer.from('WebPush: info\0'), key, sender]);
      const secret = hkdf(ecdh.computeSecret(sender), auth, info, 32);
      const cipher = createDecipheriv(
        'aes-128-gcm',
        hkdf(secret, salt, 'Content-Encoding: aes128gcm\0', 16),
        hkdf(secret, salt, 'Content-Encoding: nonce\0', 12),
      ).setAuthTag(record.subarray(-16));
      const padded = Buffer.concat([cipher.update(record.subarray(0, -16)), cipher.final()]);
      const end = padded.findLastIndex((byte) => byte !== 0);
      if (padded[end] !== 2) throw new Error('wrong padding');
      return new Uint8Array(padded.subarray(0, end));
    },
  };
}
