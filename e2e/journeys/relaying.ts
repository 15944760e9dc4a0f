import { unfolded } from '../kit/browser/unfolded.ts';
import { journey, requires, tags } from '../kit/journey.ts';
import { LabPeople } from '../kit/nat/lab-people.ts';
import { LabServers } from '../kit/nat/lab-servers.ts';
import { NatLab } from '../kit/nat/nat-lab.ts';
import { throughMember } from '../kit/nat/third-member.ts';
import { expect } from '../kit/waiting.ts';

requires(() => NatLab.missingRequirement());

journey(
  'two people behind strict routers talk through a third member, and the connection check says why',
  tags({ tier: 'ci', features: ['relaying', 'doctor'] }),
  async ({ running }) => {
    const lab = running.adopt(await NatLab.build(), (it) => it.remove());
    const servers = running.adopt(await LabServers.start(lab), (it) => it.end());
    for (const home of ['a', 'b'] as const) await lab.setHome(home, { nat: 'port-restricted' });
    const people = running.adopt(await LabPeople.arrive(lab, servers), (it) => it.leave());
    const { ben } = people;
    await journey.step('a message and a file pass the third member', () =>
      throughMember(lab, servers, people),
    );
    await journey.step('the connection check names the router', async () => {
      await ben.openSetting('Connection check');
      await expect(ben.page.getByRole('dialog', { name: 'Connection check' })).toContainText(
        'A strict router',
      );
      await ben.page.keyboard.press('Escape');
    });
    await journey.step('a person turns relaying off', async () => {
      await ben.openSetting('Account');
      await unfolded(ben.page.getByLabel('Pass on at most'));
      const section = ben.page.getByRole('region', { name: 'Passing data on for others' });
      await section.getByRole('combobox', { name: 'Pass on at most' }).selectOption({ index: 0 });
      await expect(section).toContainText('This device passes nothing on.');
    });
  },
);
