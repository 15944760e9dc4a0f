// The battery and metered networks, with invented files and programs.

import { setImmediate } from 'node:timers/promises';
import { VirtualTime } from '@rockpool/client-core/testing';
import t, { type Test } from 'tap';
import { readBatteryLow } from '../src/adapters/battery.ts';
import { type HostSystem, hostSystem } from '../src/adapters/host-system.ts';
import { readMetered } from '../src/adapters/metered.ts';
import { addresses, nodeNetwork } from '../src/adapters/network.ts';

type Files = Parameters<Test['testdir']>[0];

function linux(t: Test, files: Files, outputs: Record<string, string> = {}): HostSystem {
  return { platform: 'linux', root: t.testdir(files), run: async (program) => outputs[program] };
}

const battery = (percent: number, status = 'Discharging') => ({
  type: 'Battery\n',
  status: `${status}\n`,
  capacity: `${percent}\n`,
});

const SUPPLIES = [
  ['a fifth left', true, { BAT0: battery(20), AC: { type: 'Mains\n' } }],
  ['more than a fifth left', false, { BAT0: battery(21) }],
  ['a battery that charges', false, { BAT0: battery(5, 'Charging') }],
  ['a second battery that is full', false, { BAT0: battery(5), BAT1: battery(99, 'Unknown') }],
  ['an empty mouse', false, { mouse: { ...battery(5), scope: 'Device\n' } }],
  ['a battery without a level', false, { BAT0: { ...battery(5), capacity: '' } }],
  ['no battery', false, {}],
] as const;

for (const [name, isLow, supplies] of SUPPLIES) {
  t.test(`Linux with ${name}`, async (t) => {
    t.equal(await readBatteryLow(linux(t, { sys: { class: { power_supply: supplies } } })), isLow);
  });
}

t.test('NetworkManager is asked by busctl, or else by nmcli', async (t) => {
  const outputs: Record<string, string> = {};
  const system = linux(t, { run: { NetworkManager: {} } }, outputs);
  t.equal(await readMetered(system), false, 'neither answers');
  outputs['nmcli'] = 'no (guessed)\n\nunknown\n';
  t.equal(await readMetered(system), false);
  outputs['nmcli'] = 'unknown\n\nyes (guessed)\n';
  t.equal(await readMetered(system), true);
  for (const [value, isMetered] of [false, true, false, true, false].entries()) {
    outputs['busctl'] = `u ${value}\n`;
    t.equal(await readMetered(system), isMetered, outputs['busctl']);
  }
});

t.test('a system without these files is neither metered nor low', async (t) => {
  const system = linux(t, {}, { busctl: 'u 1\n' });
  t.same([await readMetered(system), await readBatteryLow(system)], [false, false]);
});

t.test('macOS is asked once a minute, however often the engine asks', async (t) => {
  const time = new VirtualTime();
  let [state, runs] = ['12%; discharging', 0];
  const run = async () => {
    runs += 1;
    return `Now drawing from 'Battery Power'\n -InternalBattery-0 (id=1)\t${state}; present: true\n`;
  };
  const network = nodeNetwork(time, { platform: 'darwin', root: '', run });
  const stop = network.watch(() => {});
  await setImmediate();
  t.same([network.isBatteryLow?.(), network.isMetered?.()], [true, false]);
  state = '12%; charging';
  await time.pass(59_000);
  t.same([network.isBatteryLow?.(), runs], [true, 1]);
  await time.pass(2_000);
  t.same([network.isBatteryLow?.(), runs], [false, 2]);
  stop();
  await time.pass(120_000);
  t.equal(runs, 2);
});

t.test('a container that starts does not count as a change of network', (t) => {
  const of = (address: string) => [
    { address, netmask: '', family: 'IPv4' as const, mac: '', internal: false, cidr: null },
  ];
  const interfaces = { eth0: of('192.0.2.7'), wlan0: of('2001:db8::7'), veth1: of('fe80::1:2') };
  t.same(addresses(interfaces), ['192.0.2.7', '2001:db8::7']);
  t.end();
});

t.test('a program that is missing or fails has no output', async (t) => {
  t.equal(await hostSystem.run('echo', ['u 1']), 'u 1\n');
  t.equal(await hostSystem.run('false', []), undefined);
  t.equal(await hostSystem.run(`${t.testdir()}/missing`, []), undefined);
});
