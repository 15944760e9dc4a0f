// Opens machine.json of each released commit.
import { createHmac } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { mock } from 'node:test';
import { toHex } from '@rockpool/protocol';
import { loadConfig } from '@rockpool/server';
import t, { type Test } from 'tap';
import { runHere } from '../../clients/desktop/test/kit/run-here.ts';
import { shortDirectory } from '../../clients/desktop/test/kit/short-directory.ts';
import { Certificate, type KeyAndCertificate } from '../../server/src/launcher/certificate.ts';
import { openRelayAccess } from '../../server/src/turn/relay-access.ts';
import { runWith } from '../../server/test/kit/run-command.ts';
import * as machine from '../kit/released/machine-forms.ts';
import { FIRST_RELEASE, RELEASED, ReleasedData } from '../kit/released/released-data.ts';

const CLONE = join(import.meta.dirname, '..', '..');
const secrets: Record<string, string> = {};
machine.fakeSystemKeyring(CLONE, secrets);
const { systemKeyring } = await import('../../clients/desktop/src/platform/adapters/keyring.ts');
const { openMasterKey } = await import('../../clients/desktop/src/platform/adapters/master-key.ts');

for (const commit of ReleasedData.commits().filter((name) => name !== FIRST_RELEASE)) {
  const forms: machine.MachineForms = JSON.parse(
    readFileSync(join(RELEASED, commit, machine.MACHINE_FILE), 'utf8'),
  );
  const kept = (path: string) => Buffer.from(forms.files[path] ?? '', 'base64').toString();

  /** Writes the files whose paths begin with `prefix`. */
  const unpack = (directory: string, prefix = '') => {
    for (const [path, content] of Object.entries(forms.files)) {
      if (!path.startsWith(prefix)) continue;
      mkdirSync(dirname(join(directory, path)), { recursive: true });
      writeFileSync(join(directory, path), content, 'base64');
    }
    return directory;
  };

  t.test(`${commit}: the master key is found in the keyring`, async (t) => {
    Object.assign(secrets, forms.keyring);
    const key = await openMasterKey(join(unpack(t.testdir()), 'master-key'), {
      keyring: systemKeyring,
      passphrases: { ask: async () => undefined },
    });
    t.same([toHex(key)], Object.values(forms.keyring));
  });

  /** Starts with the kept certificate when this share of its lifetime is over. */
  const startAt = async (t: Test, share: number) => {
    const [used, accountKeys]: [KeyAndCertificate[], string[]] = [[], []];
    let nowMs = forms.writtenMs + share * machine.CERTIFICATE_LIFE_MS;
    machine.fakeAuthority(CLONE, async ({ accountKey }) => {
      accountKeys.push(accountKey);
      // The answer must be fresh. Otherwise a renewal begins at once, and writes into the directory while it is removed.
      nowMs = forms.writtenMs;
      return kept('certificate/certificate.pem');
    });
    const certificate = new Certificate(machine.certificateOptions(unpack(t.testdir())));
    const clock = mock.method(Date, 'now', () => nowMs);
    await certificate.open((pair) => used.push(pair)).finally(() => clock.mock.restore());
    certificate.close();
    return { used: used[0], accountKeys };
  };
  const used = { key: kept('certificate/key.pem'), cert: kept('certificate/certificate.pem') };

  t.test(`${commit}: a valid certificate is used without an order`, async (t) => {
    t.strictSame(await startAt(t, 0.5), { used, accountKeys: [] });
  });

  t.test(`${commit}: an expired certificate is ordered with the same keys`, async (t) => {
    t.strictSame(await startAt(t, 2), { used, accountKeys: [kept('certificate/account.pem')] });
  });

  t.test(`${commit}: a node knows its token, and shares the relay's secret`, async (t) => {
    const directory = unpack(shortDirectory(t), 'relay');
    const env = { ...machine.relaySettings(directory), ROCKPOOL_DATA: join(directory, 'node') };
    t.has(await runWith({ env }, 'init'), { code: 0 });
    unpack(directory, 'node');
    const once = (token: string) =>
      runWith({ env }, 'join', token, '--once', '--peer-address', '127.0.0.1:1');
    t.match(await once(forms.token), { code: 0, out: /nothing to do/ });
    t.match(await once(`${forms.token}A`), { code: 1, errors: /CLI_JOIN_OTHER_NODE/ });

    // A relay that still runs with the released configuration must accept today's credentials.
    const secretIn = (text: string) => /^static-auth-secret=(.+)$/m.exec(text)?.[1] ?? '';
    const secret = secretIn(kept('relay/turnserver.conf'));
    t.equal(secretIn(readFileSync(join(directory, 'relay', 'turnserver.conf'), 'utf8')), secret);
    const loaded = loadConfig(env);
    if (!loaded.ok) throw new Error(loaded.problems.join());
    const { username = '', credential } = openRelayAccess(loaded.config.turn, Date.now)();
    t.equal(credential, createHmac('sha1', secret).update(username).digest('base64'));
  });

  t.test(
    `${commit}: the entries of a desktop start today's program, and are removed`,
    async (t) => {
      const directory = unpack(shortDirectory(t));
      const data = join(directory, 'agent');
      // With a screen, the first start would open a window.
      const env = { ...machine.desktopSettings(directory), DISPLAY: '', WAYLAND_DISPLAY: '' };
      const entries = Object.keys(forms.files).filter((path) => path.endsWith('.desktop'));
      t.equal(entries.length, 2);
      for (const entry of entries) {
        const line = /^Exec=(.+)$/m.exec(kept(entry))?.[1] ?? '';
        const [, program = '', ...words] = line.split(' ').filter((word) => word !== '%u');
        const installation = /^Icon=(.+)\/clients\/web\//m.exec(kept(entry))?.[1] ?? '';
        t.ok(existsSync(join(CLONE, relative(installation, program))), program);
        const args = words.map((word) => (word === machine.AGENT_DATA ? data : word));
        t.match(await runHere(data, args, { env }), { code: 3, errors: /WINDOW_NO_ACCOUNT/ }, line);
      }
      t.has(await runHere(data, ['open', '--uninstall'], { env }), { code: 0 });
      t.strictSame(
        entries.filter((entry) => existsSync(join(directory, entry))),
        [],
      );
    },
  );
}
