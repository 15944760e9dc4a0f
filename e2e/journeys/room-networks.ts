// The examples in the NAT laboratory, between two homes that have no direct path.

import { spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { hasTurnServer } from '@rockpool/desktop/testing';
import type { Page } from 'playwright-core';
import { seesMoving, serveExamples, startCamera, statusSays } from '../kit/apps/examples.ts';
import { openBrowserIn } from '../kit/browser/namespace-browser.ts';
import { journey, report, requires, tags } from '../kit/journey.ts';
import { LabServers } from '../kit/nat/lab-servers.ts';
import { type Client, INTERNET, NatLab } from '../kit/nat/nat-lab.ts';
import { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const STRICT = { nat: 'symmetric' } as const;
const RELAY = '203.0.113.1';
const RELAY_PORT = 3490;
const SECRET = 'between-the-servers';

requires(() => NatLab.missingRequirement());
requires(async () => (hasTurnServer() ? undefined : 'the Debian package coturn is missing'));

journey(
  'a room uses the relay behind strict routers, and survives a change of network',
  tags({ tier: 'nightly' }),
  async ({ running, directory }) => {
    const lab = running.adopt(await NatLab.build(), (it) => it.remove());
    const [program = '', ...args] = [
      ...[...lab.spaces.enter(INTERNET), 'turnserver', '-n', '--no-tls', '--no-dtls', '--no-cli'],
      ...[`--listening-ip=${RELAY}`, `--relay-ip=${RELAY}`, `--listening-port=${RELAY_PORT}`],
      ...['--realm=pool', '--use-auth-secret', `--static-auth-secret=${SECRET}`, '-m', '1'],
      // The lab's internet has no route into the homes, and coturn closes a relay whose sending fails.
      '--denied-peer-ip=10.0.0.0-10.255.255.255',
      ...['--log-file=stdout', '--pidfile=pid', '--userdb=turndb'],
    ];
    const relay = spawn(program, args, { cwd: directory, stdio: 'ignore' });
    running.defer(() => void relay.kill('SIGKILL'));
    await writeFile(join(directory, 'secret'), SECRET);
    const settings = {
      ROCKPOOL_APP_ORIGINS: 'localhost',
      ROCKPOOL_TURN_URLS: `turn:${RELAY}:${RELAY_PORT}`,
      ROCKPOOL_TURN_SECRET_FILE: join(directory, 'secret'),
    };
    const servers = running.adopt(await LabServers.start(lab, settings), (it) => it.end());
    const arrive = async (name: string, home: Client) => {
      await lab.setHome(home, STRICT);
      const enter = lab.spaces.enter(home);
      running.use(await serveExamples('http://localhost:8080', enter, 5173));
      const { browser } = running.adopt(await openBrowserIn(enter, {}), (it) => it.close());
      const person = await Person.arrive(browser, name);
      await person.page.addInitScript(keepNewestConnection);
      return person;
    };
    const [ada, ben] = [await arrive('Ada', 'a'), await arrive('Ben', 'b')];
    await ada.createAccount(await servers.firstAdminLink(), 'Ada');
    await ada.createPool('Harbour');
    await ben.joinAsNewcomer(await ada.invite(), 'Ben');
    await journey.step('Ben locks his browser', async () => {
      await ben.openSetting('Account');
      await ben.pressAdvanced('Lock this browser');
      await ben.press('Lock with your passkey');
      await ben.button('Unlock with your passkey').waitFor();
    });
    await journey.step('video plays through the relay', async () => {
      for (const person of [ada, ben]) {
        await person.open('http://localhost:5173/video/');
        if (person === ben) await ben.press('Unlock with your passkey');
        await person.press('Approve');
        await startCamera(person);
      }
      await seesMoving(ada, 'Ben');
      await seesMoving(ben, 'Ada');
      expect(await pathOf(ada.page)).toContain('relay');
    });
    await journey.step('Ada moves into the network of Ben', async () => {
      const movedMs = Date.now();
      await lab.moveToOther('a', STRICT);
      // Only the new network has a path without the relay.
      await expect.poll(() => pathOf(ada.page)).toMatch(/^(host|prflx) (host|prflx)$/);
      await seesMoving(ada, 'Ben');
      await seesMoving(ben, 'Ada');
      await statusSays(ben, 'Also here: Ada.');
      report(`video played again after ${Date.now() - movedMs} ms`);
    });
  },
);

type WithConnection = typeof window & { newest?: RTCPeerConnection };

/** Runs in the page. */
function keepNewestConnection(): void {
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(configuration?: RTCConfiguration) {
      super(configuration);
      (window as WithConnection).newest = this;
    }
  };
}

/** The types of the two candidates that are in use. */
function pathOf(page: Page): Promise<string> {
  return page.evaluate(() => {
    const ice = (window as WithConnection).newest?.sctp?.transport.iceTransport;
    const pair = ice?.getSelectedCandidatePair();
    return `${pair?.local.type} ${pair?.remote.type}`;
  });
}
