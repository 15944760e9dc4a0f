// Writes DIRECTORY/machine.json with the code of CHECKOUT, over a fake keyring and a fake authority.
import assert from 'node:assert/strict';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import * as machine from './machine-forms.ts';

const [checkout, to] = process.argv.slice(2).map((path) => resolve(path));
assert.ok(checkout && to, 'Usage: write-machine-main.ts CHECKOUT DIRECTORY');
const load = (path: string) => import(pathToFileURL(join(checkout, `${path}.ts`)).href);
const directory = fs.mkdtempSync(join(tmpdir(), 'rockpool-machine-'));
process.on('exit', () => fs.rmSync(directory, { recursive: true }));
process.chdir(directory);
const writtenMs = Date.now();

const keyring = {};
machine.fakeSystemKeyring(checkout, keyring);
const { systemKeyring } = await load('clients/desktop/src/platform/adapters/keyring');
const { openMasterKey } = await load('clients/desktop/src/platform/adapters/master-key');
await openMasterKey('master-key', { keyring: systemKeyring });

machine.fakeAuthority(checkout, async ({ csr }) => {
  const x509 = machine.libraryOf(checkout, 'server', '@peculiar/x509');
  const { publicKey, extensions } = new x509.Pkcs10CertificateRequest(csr);
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const { privateKey } = await crypto.subtle.generateKey(algorithm, false, ['sign']);
  const issued = await x509.X509CertificateGenerator.create({
    issuer: 'CN=Fake authority',
    notBefore: new Date(writtenMs),
    notAfter: new Date(writtenMs + machine.CERTIFICATE_LIFE_MS),
    signingAlgorithm: algorithm,
    signingKey: privateKey,
    publicKey,
    extensions,
  });
  return issued.toString('pem');
});
const { Certificate } = await load('server/src/launcher/certificate');
const certificate = new Certificate(machine.certificateOptions(directory));
await certificate.open(() => {});
certificate.close();

async function succeeds(running: Promise<{ code: number; out: string; errors: string }>) {
  const { code, out, errors } = await running;
  assert.equal(code, 0, errors);
  return out;
}

const { run, runWith } = await load('server/test/kit/run-command');
const cluster = await (await load('server/test/kit/test-cluster')).TestCluster.start(1);
const token = await succeeds(run('token', '--data', cluster.dataDir('1')));
const joined = join(cluster.dir, 'joined');
await succeeds(run('join', token, '--peer-address', '127.0.0.1:1', '--data', joined));
// The rest of a node's directory is in cluster.tar.gz.
fs.cpSync(join(joined, 'joined-by'), 'node/joined-by');
const env = { ...machine.relaySettings(directory), ROCKPOOL_DATA: join(cluster.dir, 'relayed') };
await succeeds(runWith({ env }, 'init'));
await cluster.discard();

const { runHere } = await load('clients/desktop/test/kit/run-here');
const setUp = 'open --install --at-login agent --server https://pool.example --browser default';
await succeeds(
  runHere(machine.AGENT_DATA, setUp.split(' '), { env: machine.desktopSettings(directory) }),
);

const paths = fs.globSync('**').filter((path) => fs.statSync(path).isFile());
const forms: machine.MachineForms = {
  writtenMs,
  token,
  keyring,
  files: Object.fromEntries(paths.sort().map((path) => [path, fs.readFileSync(path, 'base64')])),
};
fs.writeFileSync(join(to, machine.MACHINE_FILE), `${JSON.stringify(forms, null, 2)}\n`, {
  flag: 'wx',
});
