// Devices that hide their addresses connect through coturn, a TURN server that shares a secret with the node.

import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { hasTurnServer, revealedBy, TestNode, TurnServer } from '@rockpool/desktop/testing';
import { buildWebClient } from '@rockpool/server';
import type { Browser } from 'playwright-core';
import { openBrowser } from '../kit/browser/browser.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { journey, report, requires, tags } from '../kit/journey.ts';
import { Person } from '../kit/person.ts';
import { devicesReached, hideAddress } from '../kit/privacy/hidden-address.ts';
import { candidatePairs, receivedSignals, recordSignals } from '../kit/privacy/received-signals.ts';
import { expect } from '../kit/waiting.ts';

const REPOSITORY = join(import.meta.dirname, '..', '..');
const WEB_DIRECTORY = join(REPOSITORY, 'clients', 'web', 'dist');
const POOL = 'Behind the dunes';
/** A connection is closed after three unanswered pings, 10 s apart. */
const LOST_TIMEOUT_MS = 60_000;

type Report = (line: string) => void;

interface Setup {
  readonly turn: TurnServer;
  readonly node: TestNode;
  readonly browser: Browser;
  readonly agent: AgentDevice;
}

requires(async () => {
  return hasTurnServer()
    ? undefined
    : 'there is no turnserver command; the Debian package coturn brings it';
});

journey(
  'two browsers and an agent that hide their addresses connect only through a TURN server',
  tags({ tier: 'nightly' }),
  async () => {
    await buildWebClient(REPOSITORY, () => {});
    const directory = await mkdtemp(join(tmpdir(), 'rockpool-relay-'));
    const turn = await TurnServer.start();
    const node = await TestNode.start(directory, {
      ROCKPOOL_WEB_DIR: WEB_DIRECTORY,
      ROCKPOOL_TURN_URLS: turn.url,
      ROCKPOOL_TURN_SECRET_FILE: turn.secretFile,
    });
    const browser = await openBrowser();
    const agent = await AgentDevice.create();
    try {
      await runSteps({ turn, node, browser, agent }, report);
    } finally {
      await browser.close();
      await agent.leave();
      await Promise.all([node.stop(), turn.stop()]);
      await rm(directory, { recursive: true, force: true });
    }
  },
);

async function runSteps({ turn, node, browser, agent }: Setup, report: Report): Promise<void> {
  const [ada, ben] = [await openPerson(browser, 'ada'), await openPerson(browser, 'ben')];
  await ada.createAccount(await node.firstAdminLink());
  await ada.createPool(POOL);
  await ben.joinAsNewcomer(await ada.invite());
  await ada.isConnectedTo(1);
  for (const person of [ada, ben]) await hideAddress(person);
  await agent.joinAccount(ben, 2, '--hide-address', 'yes');
  const status = await agent.agent.event('status', ({ hidesAddress }) => hidesAddress === true);
  assert.equal(status['cannotConnect'], undefined);
  await ben.page.keyboard.press('Escape');
  report('  ok  two browsers and an agent hide their addresses');

  // After the reload, pages receive signals only from devices that hide their addresses.
  for (const person of [ada, ben]) await person.reload();
  for (const person of [ada, ben])
    await devicesReached(person, 'relayed').nth(1).waitFor({ state: 'attached' });
  await ada.say('nobody knows where from');
  await Promise.all([
    ben.reads('nobody knows where from'),
    agent.waitForMessage('nobody knows where from'),
  ]);
  await agent.sendMessage('nor where to', POOL);
  await Promise.all([ada.reads('nor where to'), ben.reads('nor where to')]);
  report('  ok  they exchange messages through the relay');

  for (const person of [ada, ben]) {
    const signals = await receivedSignals(person.page);
    assert.ok(
      signals.some((each) => / typ relay /.test(each)),
      `${person.name} received relay candidates`,
    );
    assert.deepEqual(revealedBy(signals), [], `addresses in the signals to ${person.name}`);
    const paths = await candidatePairs(person.page);
    assert.deepEqual(new Set(paths), new Set(['relay to relay']), `${person.name}'s paths`);
  }
  report('  ok  no description and no candidate holds another address than a relay’s');

  await turn.stop();
  const timeout = LOST_TIMEOUT_MS;
  await devicesReached(ada, 'relayed').first().waitFor({ state: 'detached', timeout });
  await expect(devicesReached(ada, 'direct')).toHaveCount(0);
  report('  ok  without the TURN server nobody is reached, and no other way is taken');
}

async function openPerson(browser: Browser, name: string): Promise<Person> {
  const context = await browser.newContext({ viewport: { width: 1100, height: 760 } });
  await recordSignals(context);
  return Person.in(context, name);
}
