// Links with the additions of messengers, mail programs and people.

import { encodeInviteLink, encodePairingLink, toBase64url, toHex } from '@rockpool/protocol';
import t from 'tap';
import { readArrival } from '../../src/identity/arrival.ts';
import { randomBytes } from '../../testing/test-seed.ts';

const bytes = (length: number) => new Uint8Array(randomBytes(length));

function invite(): string {
  const pool = [7, bytes(32)] as const;
  return encodeInviteLink({ v: 1, realm: bytes(32), pool, priv: bytes(32), pub: bytes(65) });
}

function newDevice(): string {
  const [realm, commit, secret] = [bytes(32), bytes(32), bytes(32)];
  return `device=${encodePairingLink({ v: 1, realm, code: '1ABCDEFG', commit, secret })}`;
}

const KINDS = {
  invite,
  newDevice,
  firstAdmin: () => `admin=${toBase64url(bytes(32))}`,
  account: () => `account=${toHex(bytes(32))}`,
};

const CHANGES: Readonly<Record<string, (fragment: string) => string>> = {
  nothing: (fragment) => fragment,
  'a full stop': (fragment) => `${fragment}.`,
  'a bracket and a comma': (fragment) => `${fragment}),`,
  'a quotation mark': (fragment) => `${fragment}”`,
  'an encoded quotation mark': (fragment) => `${fragment}%22`,
  'an angle bracket': (fragment) => `${fragment}%3E`,
  'a space': (fragment) => `${fragment}%20`,
  'words behind it': (fragment) => `${fragment} is the link`,
  'a tracking parameter': (fragment) => `${fragment}&utm_source=mail`,
  'another one': (fragment) => `${fragment}?fbclid=IwAR0-x_y`,
  'marks of emphasis': (fragment) => `${fragment}__`,
  'a line break in the middle': (fragment) => `${fragment.slice(0, 30)}%0A${fragment.slice(30)}`,
  'a line broken by mail': (fragment) => `${fragment.slice(0, 30)}=\r\n${fragment.slice(30)}`,
  'encoding of every character': (fragment) =>
    fragment.replace(/./gs, (letter) => `%${letter.charCodeAt(0).toString(16)}`),
  'encoding twice': (fragment) =>
    fragment.replace(/[-_=]/g, (sign) => `%25${sign === '-' ? '2D' : sign === '_' ? '5F' : '3d'}`),
  'the same link once more': (fragment) => `${fragment}https://pool.example/#${fragment}`,
  'the same link on a line of its own': (fragment) =>
    `${fragment}\nHTTPS://Pool.Example/#${fragment}`,
};

t.test('a link is read despite text before, inside or after it', (t) => {
  for (const [kind, make] of Object.entries(KINDS)) {
    for (const [name, change] of Object.entries(CHANGES)) {
      // Secrets may end with characters that are also put around links.
      for (let i = 0; i < 20; i++) {
        const fragment = make();
        t.same(readArrival(change(fragment)), readArrival(fragment), `${kind}: ${name}`);
        t.equal(readArrival(fragment).kind, kind);
      }
    }
  }
  t.end();
});

t.test('a truncated link is reported as incomplete', (t) => {
  t.match(readArrival(invite().slice(0, 100)), { kind: 'broken', reason: /invite link/ });
  t.match(readArrival(newDevice().slice(0, 50)), { kind: 'broken', reason: /new device/ });
  t.match(readArrival('admin=short'), { kind: 'broken', reason: /first-admin/ });
  t.match(readArrival('account=12ab'), { kind: 'broken', reason: /Copy it once more/ });
  t.end();
});
