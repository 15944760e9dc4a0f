import t from 'tap';
import {
  appAnswerAddress,
  decodeAppAnswer,
  decodeAppRequest,
  encodeAppRequest,
} from '../src/app/index.ts';

const key = new Uint8Array(65);
const ask = (returnTo: string) => decodeAppRequest(encodeAppRequest({ returnTo, key }));

t.test('[APP-3] the answer goes to the origin that the approval shows', async (t) => {
  for (const address of [
    'https://app.example.org/a?b=//c@d',
    'http://localhost:5173/',
    'http://[::1]:80/',
  ]) {
    t.match(ask(address), { value: { origin: address.split('/', 3).join('/') } });
  }
  for (const address of [
    'http://app.example.org/',
    'javascript:alert(1)//https://app.example.org/',
    'https://app.example.org@other.example.org/',
    'https://other.example.org\\.app.example.org/',
    'https://other.example.org?.app.example.org/',
    'https://app.example.org/#fragment',
    'rockpool:program/',
  ]) {
    t.notOk(ask(address).ok, address);
  }
  const request = { returnTo: 'https://app.example.org/', origin: 'https://app.example.org', key };
  const [, fragment = ''] = appAnswerAddress(request, 'refused').split('#');
  t.match(decodeAppAnswer(fragment), { code: 'APP_REFUSED' });
  t.match(decodeAppAnswer('rockpool-pass=AAAA'), { code: 'APP_PASS_INVALID' });
  t.equal(decodeAppAnswer('the-apps-own'), undefined);
});
