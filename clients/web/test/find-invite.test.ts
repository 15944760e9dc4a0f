import { encodeInviteLink } from '@rockpool/protocol';
import t from 'tap';
import { findInvite } from '../src/features/ways-in/find-invite.ts';

const HOST = 'pool.example.org';
const bytes = (length: number) => new Uint8Array(length).fill(4);
const fragment = encodeInviteLink({
  v: 1,
  realm: bytes(32),
  pool: [7, bytes(32)],
  priv: bytes(32),
  pub: bytes(65),
});
const link = `https://${HOST}/#${fragment}`;
const wrapped = (width: number, by: string) =>
  link.match(new RegExp(`.{1,${width}}`, 'g'))?.join(by);

t.test('an invite is found as people paste it', async (t) => {
  for (const pasted of [
    link,
    `Join us: ${link}.`,
    `We are #1 (see https://example.com/#top), so come (${link})!`,
    `Hello,\n${wrapped(72, '\r\n')}\nsee you there`,
    `> ${wrapped(20, '\n> ')}\n> Ada`,
    `> ${wrapped(72, ' > ')} > Ada`,
    `${wrapped(75, '=\n')} Ada`,
    `it is at Pool.example.org/#${fragment}`,
    `https://${HOST}/?fbclid=1#${fragment}`,
    `<${link}>`,
    `https://safelinks.example/?url=${encodeURIComponent(link)}&data=05%7C02&reserved=0`,
    `https://search.example/url?q=${encodeURIComponent(encodeURIComponent(link))}&sa=D`,
  ]) {
    t.same(findInvite(pasted, HOST), { kind: 'here', fragment }, pasted);
  }
});

t.test('an invite of another server names that server', async (t) => {
  for (const host of ['other.example', `${HOST}:8443`, `${HOST}.example`, `my${HOST}`]) {
    t.same(findInvite(`at https://${host}/#${fragment}.`, HOST), { kind: 'elsewhere', host });
  }
});

t.test('other links and cut invites are no invites', async (t) => {
  const admin = `https://${HOST}/#admin=${'a'.repeat(43)}`;
  for (const pasted of ['', 'hello', link.slice(0, -9), admin, '# a'.repeat(100_000)]) {
    t.same(findInvite(pasted, HOST), { kind: 'none' });
  }
});
