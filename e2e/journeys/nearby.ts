// Two machines on one LAN, with no server and no internet.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommand } from '@rockpool/desktop/testing';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { openBrowserIn } from '../kit/browser/namespace-browser.ts';
import { AgentDevice } from '../kit/desktop/agent-device.ts';
import { DesktopPrograms } from '../kit/desktop/desktop-programs.ts';
import { digest } from '../kit/files/digest.ts';
import { journey, report, requires, tags } from '../kit/journey.ts';
import { LabPeople } from '../kit/nat/lab-people.ts';
import { LabServers } from '../kit/nat/lab-servers.ts';
import { NatLab } from '../kit/nat/nat-lab.ts';
import { keepShot } from '../kit/options.ts';
import { Person } from '../kit/person.ts';
import { becomes } from '../kit/waiting.ts';

const HOME = { nat: 'port-restricted' } as const;

requires(() => NatLab.missingRequirement());

journey(
  'machines on one network find each other and hand over files while no server runs',
  tags({ tier: 'ci', features: ['nearby'] }),
  async ({ running }) => {
    const lab = running.adopt(await NatLab.build(), (it) => it.remove());
    const servers = running.adopt(await LabServers.start(lab), (it) => it.end());
    for (const home of ['a', 'b'] as const) await lab.setHome(home, HOME);
    const people = running.adopt(await LabPeople.arrive(lab, servers), (it) => it.leave());
    const desk = people.agent;
    const laptop = running.adopt(await AgentDevice.create(lab.spaces.enter('a')), (it) =>
      it.leave(),
    );
    await laptop.joinAccount(people.ben, 3);
    await desk.agent.run(['devices', 'rename', 'desk']);
    await laptop.sendMessage('I am here', 'me');
    await desk.waitForMessage('I am here');
    for (const node of [1, 2, 3]) await servers.killNode(node);
    await lab.moveToOther('a', HOME);
    const path = join(laptop.directory, 'tides.bin');
    await writeFile(path, randomBytes(64 * 2 ** 20));
    const succeeds = async (command: ReturnType<typeof runCommand>) => {
      const { code, out, errors } = await command;
      assert.equal(code, 0, errors);
      return out;
    };

    await succeeds(desk.agent.run(['nearby', 'on', '--into', desk.directory]));
    assert.match(
      await succeeds(laptop.agent.run(['nearby'])),
      /^desk \(.*only from its own person\n$/,
    );
    assert.match(await succeeds(laptop.agent.run(['nearby', '--json'])), /"port":7621\b/);
    await succeeds(laptop.agent.run(['nearby', 'send', path]));
    assert.equal(
      await digest(String((await desk.agent.event('nearby'))['path'])),
      await digest(path),
    );
    report('  ok  a device of the same person is found, and takes a file without a question');

    const env = { ROCKPOOL_AGENT_DATA: join(laptop.directory, 'none') };
    const stranger = { enter: lab.spaces.enter('a'), env, input: 'y\n' };
    const sendText = () =>
      runCommand(['nearby', 'send', '--text', 'hello', '--to', 'desk'], stranger);
    assert.match((await sendText()).errors, /NEARBY_OWN_ONLY/);
    const waiting = Promise.withResolvers<string>();
    const receiving = desk.agent.run(['nearby', 'receive'], {
      input: 'y\n',
      onErrors: waiting.resolve,
    });
    await waiting.promise;
    await succeeds(sendText());
    assert.equal(await succeeds(receiving), 'hello\n');
    report('  ok  a stranger is refused, until somebody waits there and says yes');

    await inWindow(laptop, desk, lab.spaces.enter('a'));
    report('  ok  a window sends to a device of its person, and takes a file from a stranger');

    await succeeds(desk.agent.run(['nearby', 'off']));
    assert.equal(await succeeds(laptop.agent.run(['nearby'])), '');
    report('  ok  a device that is turned off is not found');
  },
);

async function inWindow(
  laptop: AgentDevice,
  desk: AgentDevice,
  enter: readonly string[],
): Promise<void> {
  await using running = new AsyncDisposableStack();
  const programs = await DesktopPrograms.install(laptop.directory, 'true');
  await laptop.stop();
  const { out: address } = await laptop.agent.run(['open', '--print'], { env: programs.env });
  running.defer(async () => void (await laptop.agent.run(['open', '--quit'])));
  const { browser } = running.adopt(await openBrowserIn(enter, {}), (it) => it.close());
  const window = await Person.arrive(browser, 'window');
  const dialog = window.page.getByRole('dialog');
  const check = async (name: string) => {
    assert.deepEqual(await accessibilityFaults(window.page), []);
    await keepShot(window, `nearby-${name}`);
  };
  await window.open(address.trim());
  await window.openSetting('Computers nearby');
  const path = join(laptop.directory, 'chart.bin');
  await writeFile(path, randomBytes(100_000));
  await programs.choose(path);
  await window.press('Send files to desk (only if it is yours)');
  await dialog.getByText('desk has your files.').waitFor();
  assert.equal(
    await digest(String((await desk.agent.event('nearby'))['path'])),
    await digest(path),
  );
  await check('sent');

  await window.press('Wait for a sender');
  const env = { ROCKPOOL_AGENT_DATA: join(desk.directory, 'none') };
  const receivers = async () => (await desk.agent.run(['nearby', '--json'], { env })).out;
  await becomes(async () => /"port":7622\b/.test(await receivers()), true);
  const sending = desk.agent.run(['nearby', 'send', path, '--json'], { env, input: 'y\n' });
  await window.button('Yes, accept').waitFor();
  const digits = await dialog.getByText(/^\d{3} \d{3}$/).textContent();
  await check('digits');
  const saved = await programs.saved(() => window.press('Yes, accept'));
  assert.match((await sending).out, new RegExp(`"digits":"${digits?.replace(' ', '')}"`));
  assert.equal(await digest(saved), await digest(path));
  await window.button('Show in folder').waitFor();
}
