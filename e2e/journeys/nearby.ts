// Two machines on one LAN, with no server and no internet.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommand } from '@rockpool/desktop/testing';
import { AgentDevice } from '../kit/agent-device.ts';
import { digest } from '../kit/digest.ts';
import type { Journey } from '../kit/journey.ts';
import { LabPeople } from '../kit/nat/lab-people.ts';
import { LabServers } from '../kit/nat/lab-servers.ts';
import { NatLab } from '../kit/nat/nat-lab.ts';

const HOME = { nat: 'port-restricted' } as const;

export const journey: Journey = {
  name: 'nearby',
  tier: 'nightly',
  summary: 'machines on one network find each other and hand over files while no server runs',
  missingRequirement: () => NatLab.missingRequirement(),
  async runStandalone(_options, report) {
    await using running = new AsyncDisposableStack();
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

    await succeeds(desk.agent.run(['nearby', 'off']));
    assert.equal(await succeeds(laptop.agent.run(['nearby'])), '');
    report('  ok  a device that is turned off is not found');
  },
};
