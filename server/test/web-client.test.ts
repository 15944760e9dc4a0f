// The built web client is sent compressed if the browser accepts that, otherwise uncompressed.
import { randomBytes } from 'node:crypto';
import { brotliCompressSync, brotliDecompressSync, gunzipSync, gzipSync } from 'node:zlib';
import Fastify from 'fastify';
import t from 'tap';
import { webClient } from '../src/http/web-client.ts';

const PAGE = '<!doctype html><p>Rockpool</p>'.repeat(20);
const SCRIPT = `// ${randomBytes(500).toString('hex')}`;
const PICTURE = 'no text';

const webDir = t.testdir({
  'index.html': PAGE,
  'index.html.br': brotliCompressSync(PAGE),
  'index.html.gz': gzipSync(PAGE),
  assets: {
    'app.js': SCRIPT,
    'app.js.br': brotliCompressSync(SCRIPT),
    'app.js.gz': gzipSync(SCRIPT),
    'plain.png': PICTURE,
  },
});
const app = Fastify();
await webClient(app, { webDir, keptDir: `${webDir}/kept` });
t.teardown(() => app.close());

const ask = (
  url: string,
  headers: { [name: string]: string } = {},
  method: 'GET' | 'HEAD' = 'GET',
) => app.inject({ method, url, headers });
const all = { 'accept-encoding': 'gzip, deflate, br, zstd' };

t.test('a browser gets the smallest encoding, with its type and ETag', async (t) => {
  for (const [url, type, text] of [
    ['/', /text\/html/, PAGE],
    ['/assets/app.js', /javascript/, SCRIPT],
  ] as const) {
    const small = await ask(url, all);
    t.equal(small.headers['content-encoding'], 'br');
    t.match(small.headers['content-type'], type);
    t.match(small.headers.vary, /accept-encoding/i);
    t.equal(String(brotliDecompressSync(small.rawPayload)), text);
    const gzip = await ask(url, { 'accept-encoding': 'gzip' });
    t.equal(gzip.headers['content-encoding'], 'gzip');
    t.equal(String(gunzipSync(gzip.rawPayload)), text);
    const plain = await ask(url);
    t.equal(plain.headers['content-encoding'], undefined);
    t.match(plain.headers.vary, /accept-encoding/i);
    t.equal(plain.payload, text);
    t.equal(new Set([small, gzip, plain].map(({ headers }) => headers.etag)).size, 3);
  }
});

t.test('all pages of the app have the same encodings', async (t) => {
  const page = await ask('/pools', { ...all, accept: 'text/html' });
  t.equal(page.headers['content-encoding'], 'br');
  t.equal(String(brotliDecompressSync(page.rawPayload)), PAGE);
  t.equal(page.headers['cache-control'], 'no-cache');
});

t.test('files without a compressed form are sent uncompressed', async (t) => {
  const picture = await ask('/assets/plain.png', all);
  t.equal(picture.headers['content-encoding'], undefined);
  t.equal(picture.payload, PICTURE);
  t.equal((await ask('/assets/none.js', all)).statusCode, 404);
});

t.test('a known ETag gets an answer without content, and HEAD gets the same headers', async (t) => {
  const first = await ask('/assets/app.js', all);
  const tag = String(first.headers.etag);
  const again = await ask('/assets/app.js', { ...all, 'if-none-match': tag });
  t.match([again.statusCode, again.payload], [304, '']);
  const head = await ask('/assets/app.js', all, 'HEAD');
  t.equal(head.payload, '');
  for (const name of ['content-length', 'content-encoding', 'etag', 'cache-control']) {
    t.equal(head.headers[name], first.headers[name], name);
  }
});

t.test('a range refers to the encoded file', async (t) => {
  const whole = await ask('/assets/app.js', all);
  const part = await ask('/assets/app.js', { ...all, range: 'bytes=10-19' });
  t.equal(part.statusCode, 206);
  t.same([...part.rawPayload], [...whole.rawPayload.subarray(10, 20)]);
  const plain = await ask('/assets/app.js', { range: 'bytes=0-9' });
  t.equal(plain.payload, SCRIPT.slice(0, 10));
});

t.test('the page after a sign-out makes the browser delete its copies', async (t) => {
  const page = await ask('/signed-out', all);
  t.equal(page.headers['clear-site-data'], '"cache", "storage"');
  t.equal(brotliDecompressSync(page.rawPayload).toString(), PAGE);
  t.equal((await ask('/', all)).headers['clear-site-data'], undefined);
});

t.test('a node serves the assets of its previous build, and no older ones', async (t) => {
  const build = (name: string) => ({
    'index.html': name,
    'sw.js': name,
    assets: { [`${name}.js`]: name, [`${name}.js.gz`]: gzipSync(name) },
  });
  const root = t.testdir({ a: build('a'), b: build('b'), c: build('c'), file: '' });
  const served = async (name: string, kept = 'kept') => {
    const node = Fastify();
    await webClient(node, { webDir: `${root}/${name}`, keptDir: `${root}/${kept}` });
    const found: string[] = [];
    for (const each of ['a', 'b', 'c']) {
      const answer = await node.inject({ url: `/assets/${each}.js` });
      if (answer.statusCode !== 200) continue;
      t.match(answer.headers['cache-control'], /immutable/);
      found.push(answer.payload);
    }
    const worker = await node.inject({ url: '/sw.js' });
    t.same([worker.payload, worker.headers['cache-control']], [name, 'no-cache']);
    await node.close();
    return found;
  };
  t.same(await served('a'), ['a']);
  t.same(await served('b'), ['a', 'b']);
  t.same(await served('b'), ['a', 'b'], 'also after a restart');
  t.same(await served('c'), ['b', 'c']);
  t.same(await served('b'), ['b', 'c'], 'and after a rollback');
  t.same(await served('a', 'file/kept'), ['a'], 'a node that cannot copy them still starts');
});
