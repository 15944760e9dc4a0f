// Three machines under one name lose their power in turn, and nobody does anything about it. Ada and Ben are behind symmetric
// NATs, and Ben's network allows only port 443/tcp.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { decodePush } from '@rockpool/protocol/push';
import { PushServiceStub } from '@rockpool/protocol/testing';
import { openProfile } from '../kit/browser/browser.ts';
import { installedIn, openBrowserIn } from '../kit/browser/namespace-browser.ts';
import { NotifiedBrowser } from '../kit/devices/notified-browser.ts';
import { ClusterTest, journey, report, requires, tags } from '../kit/journey.ts';
import { isAudible } from '../kit/live/sound.ts';
import { AllInOneMachines } from '../kit/machines/all-in-one-machines.ts';
import {
  ADDRESSES,
  addMachines,
  allowOnlyHttps,
  HOST,
  namespaceOf,
} from '../kit/machines/public-network.ts';
import { message } from '../kit/messages/message-actions.ts';
import { NatLab } from '../kit/nat/nat-lab.ts';
import { forwardPort } from '../kit/network/forward-port.ts';
import { keepShot } from '../kit/options.ts';
import { Person } from '../kit/person.ts';
import { becomes, eventually, expect } from '../kit/waiting.ts';

const ORIGIN = `https://${HOST}`;

interface Scene {
  readonly test: ClusterTest<AllInOneMachines>;
  readonly ada: Person;
  readonly ben: Person;
  /** The texts that were pushed to Ben. */
  pushed(): readonly (string | undefined)[];
}

requires(() => NatLab.missingRequirement());

journey(
  'each of three machines dies in turn, and people behind strict networks go on',
  tags({ tier: 'ci' }),
  async ({ running, directory }) => {
    const lab = running.adopt(await NatLab.build(), (it) => it.remove());
    await addMachines(lab);
    await allowOnlyHttps(lab);
    const stub = running.adopt(await PushServiceStub.start(), (it) => it.close());
    for (const at of ADDRESSES.keys()) {
      const port = Number(new URL(stub.origin).port);
      const server = await forwardPort(lab.spaces.enter(namespaceOf(at)), port);
      running.defer(() => void server.close());
    }
    const cluster = new AllInOneMachines(lab, directory, { ROCKPOOL_PUSH_SERVICES: stub.origin });
    await cluster.start();
    const { trustedKeys } = cluster;
    const hers = await openBrowserIn(cluster.enterWithName('a'), { trustedKeys });
    running.defer(() => hers.close());
    const test = running.use(new ClusterTest(cluster, hers.browser));
    const browser = await installedIn(cluster.enterWithName('b'), directory);
    const his = running.use(await openProfile(join(directory, 'ben'), { browser, trustedKeys }));
    const notified = await NotifiedBrowser.attach(his, ORIGIN, stub);
    const pushed = () =>
      stub.requests.map(
        ({ body }) => decodePush(notified.subscription!.decrypt(body))?.message.text,
      );
    const scene = { test, ada: await test.person('ada'), ben: await Person.in(his, 'ben'), pushed };
    try {
      await test.step('two people meet through the relay', () => meet(scene));
      for (const machine of ADDRESSES.keys()) await withoutMachine(scene, machine);
    } catch (error) {
      await test.reportFailure();
      throw error;
    }
  },
);

async function meet({ test, ada, ben }: Scene): Promise<void> {
  const link = await test.cluster.rockpool(0, 'invite', '--first-admin', '--print');
  await ada.createAccount(link, 'Ada');
  await ada.createPool('Club');
  await ben.joinAsNewcomer(await ada.invite(), 'Ben');
  await ada.say('Welcome');
  await ben.press('Turn on notifications');
  await ben.page.waitForFunction(() => localStorage['rockpool.notifications.push'] === 'on');
  for (const { page } of [ada, ben])
    await page.context().grantPermissions(['microphone'], { origin: ORIGIN });
  // Ada has the subscription once she has a message that was written after it.
  await ben.say('Thank you');
  await ada.reads('Thank you');
  await isConnected(ada);
}

async function withoutMachine({ test, ada, ben, pushed }: Scene, machine: number): Promise<void> {
  const { cluster } = test;
  const [name, pool] = [`machine ${machine + 1}`, ben.page.url()];
  const other = (machine + 1) % ADDRESSES.length;
  const text = `Written without ${name}`;
  await test.step(`${name} dies; mail is left for Ben, and he is notified`, async () => {
    await eventually(() => cluster.rockpool(machine, 'may-stop'));
    await ben.open('about:blank');
    await cluster.losePower(machine);
    const diedMs = performance.now();
    await ada.say(text);
    await message(ada, text).locator('[data-mark=left]').waitFor();
    report(`mail was left ${Math.round(performance.now() - diedMs)} ms after ${name} died`);
    await becomes(() => pushed().includes(text), true);
  });
  await test.step('he reads it while Ada is away', async () => {
    await ada.open('about:blank');
    await ben.open(pool);
    await ben.reads(text);
  });
  await test.step('they connect, and hear each other in a call', async () => {
    await ada.open(pool);
    await isConnected(ada);
    await ada.call();
    await ben.press('Accept');
    for (const { page } of [ada, ben])
      await eventually(async () => assert.ok(await isAudible(page, '.call-voices audio')));
    for (const person of [ada, ben]) await person.press('Hang up');
  });
  await test.step('Ada signs in on a new device; Administration and status name what is down', async () => {
    const device = await test.person('new device');
    await ada.passkeys.copyTo(device.passkeys);
    await device.signIn(ORIGIN);
    await device.openSetting('Administration');
    const faults = ['reverse proxy', 'STUN server', 'relay', 'mailbox'].map(
      (part) => new RegExp(`${part} at ${ADDRESSES[machine]}\\S* does not answer`),
    );
    for (const fault of faults) await expect(device.page.getByRole('dialog')).toContainText(fault);
    await keepShot(device, `power-cut-${machine + 1}`);
    await device.leave();
    await eventually(async () => {
      const status = await cluster.rockpool(other, 'status');
      for (const fault of faults) assert.match(status, fault);
    });
  });
  if (other !== 0) await test.step(`${name} is back`, () => cluster.powerOn(machine));
}

function isConnected(ada: Person): Promise<void> {
  const ben = ada.list('Members').locator('> li').filter({ hasText: 'Ben' });
  return ben.locator('[data-path=relayed]').waitFor({ state: 'attached' });
}
