import fc from 'fast-check';
import t from 'tap';
import { fromHex, paperPrivateKey, paperText, readPaperText, toHex } from '../src/index.ts';
import { holdsForAll } from './holds-for-all.ts';

const secrets = fc.uint8Array({ minLength: 16, maxLength: 16 });

t.test('[USR-21] a paper key is read in every form in which people type it', async (t) => {
  const secret = fromHex('00112233445566778899aabbccddeeff') ?? new Uint8Array();
  const text = paperText(secret);
  t.match(text, /^([0-9A-HJKMNP-TV-Z]{4}-){6}[0-9A-HJKMNP-TV-Z]{4}$/);
  const forms = [
    text,
    text.toLowerCase(),
    `„${text}“.`,
    `\u200e${text.replaceAll('-', '\u00ad\u200b')}\u202c`,
    text.replace(/./g, (it) => String.fromCharCode(it.charCodeAt(0) + 0xfee0)),
    text.replaceAll('-', ' '),
    text.replaceAll('-', ''),
    ` ${text.replaceAll('-', '\u2013')}\n`,
    text.replaceAll('0', 'O').replaceAll('1', 'l'),
  ];
  for (const form of forms) t.same(readPaperText(form), { ok: true, value: secret }, form);
  t.match(readPaperText(text.slice(1)), { ok: false, detail: /27 of 28 letters/ });
  t.match(readPaperText(''), { ok: false });
  t.match(readPaperText('U'.repeat(28)), { detail: /has no U/ }, 'a letter that is never written');
  const swapped = text.slice(0, 2) + text.charAt(3) + text.charAt(2) + text.slice(4);
  t.match(readPaperText(swapped), { detail: /swapped/ });
});

t.test('[USR-21] every secret comes back, and a typing error is noticed', async (t) => {
  const digits = fc.constantFrom(...'0123456789ABCDEFGHJKMNPQRSTVWXYZ');
  holdsForAll(
    t,
    fc.property(secrets, fc.nat(27), digits, (secret, at, other) => {
      const text = paperText(secret).replaceAll('-', '');
      const [char = '', next = ''] = text.slice(at);
      const wrong = text.slice(0, at) + other + text.slice(at + 1);
      const swapped = text.slice(0, at) + next + char + text.slice(at + 2);
      const read = readPaperText(text);
      const isNoticed = [wrong, swapped].every(
        (typed) => typed === text || !readPaperText(typed).ok,
      );
      return read.ok && toHex(read.value) === toHex(secret) && isNoticed;
    }),
    { numRuns: 1000 },
  );
  t.notOk(readPaperText('0'.repeat(28)).ok);
});

t.test('a private key is a scalar of P-256', async (t) => {
  const order = 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n;
  holdsForAll(
    t,
    fc.property(secrets, (secret) => {
      const scalar = BigInt(`0x${toHex(paperPrivateKey(secret))}`);
      return scalar > 0n && scalar < order;
    }),
  );
});
