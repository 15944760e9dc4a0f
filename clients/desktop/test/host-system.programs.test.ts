// The battery, metered networks and addresses, with invented files and programs.

import { readFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { VirtualTime } from '@rockpool/client-core/testing';
import { readBatteryLow } from '@rockpool/system/battery';
import { type HostSystem, hostSystem, type ProgramEvents } from '@rockpool/system/host-system';
import { readMetered } from '@rockpool/system/metered';
import { ClassicLevel } from 'classic-level';
import t, { type Test } from 'tap';
import { addresses, watchAddresses } from '../src/platform/adapters/addresses.ts';
import { nodeNetwork } from '../src/platform/adapters/network.ts';

type Files = Parameters<Test['testdir']>[0];

function linux(t: Test, files: Files, outputs: Record<string, string> = {}): HostSystem {
  return {
    ...hostSystem,
    platform: 'linux',
    root: t.testdir(files),
    run: async (program) => outputs[program],
  };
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
  const network = nodeNetwork(time, { ...hostSystem, platform: 'darwin', root: '', run });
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

function watched(platform: NodeJS.Platform) {
  const time = new VirtualTime();
  const machine = { address: '192.0.2.7', looks: 0, changes: 0 };
  const monitors = new Set<ProgramEvents>();
  const follow: HostSystem['follow'] = (_program, _args, events) => {
    monitors.add(events);
    return () => monitors.delete(events);
  };
  const list = () => {
    machine.looks += 1;
    return [machine.address];
  };
  const stop = watchAddresses(
    time,
    { ...hostSystem, platform, follow },
    () => machine.changes++,
    list,
  );
  return { time, machine, monitors, stop };
}

t.test('on Linux the addresses are read only when the monitor reports something', async (t) => {
  const { time, machine, monitors, stop } = watched('linux');
  await time.pass(3_000);
  machine.address = '192.0.2.8';
  await time.pass(2_000);
  t.equal(machine.changes, 1, 'a change while the monitor starts is noticed');
  machine.looks = 0;
  await time.pass(600_000);
  t.equal(machine.looks, 0);
  for (const address of ['192.0.2.9', '192.0.2.10']) {
    machine.address = address;
    for (const { printed } of monitors) printed();
    await time.pass(300);
  }
  t.same([machine.looks, machine.changes], [1, 2], 'changes in a row count once');
  stop();
  t.equal(monitors.size, 0);
});

for (const platform of ['linux', 'darwin'] as const) {
  t.test(`without a monitor on ${platform}, the addresses are polled`, async (t) => {
    const { time, machine, monitors, stop } = watched(platform);
    await time.pass(60_000);
    for (const { ended } of monitors) ended();
    await time.pass(60_000);
    machine.address = '192.0.2.8';
    await time.pass(2_000);
    t.same([machine.changes, monitors.size], [1, platform === 'linux' ? 1 : 0]);
    stop();
    machine.looks = 0;
    await time.pass(60_000);
    t.equal(machine.looks, 0);
  });
}

t.test('a program that is followed ends if it is missing', async (t) => {
  const missing = `${t.testdir()}/missing`;
  await t.resolves(
    new Promise<void>((ended) => hostSystem.follow(missing, [], { printed: t.fail, ended })),
  );
});

if (process.platform === 'linux') {
  t.test('a program that is followed inherits no file of the store', async (t) => {
    const directory = t.testdir();
    const store = new ClassicLevel(`${directory}/store`);
    await store.open();
    const args = ['-c', 'ls -l /proc/self/fd >"$0"; echo', `${directory}/files`];
    await new Promise<void>((printed) => hostSystem.follow('sh', args, { printed, ended() {} }));
    await store.close();
    t.match(readFileSync(`${directory}/files`, 'utf8'), '/dev/null');
    t.notMatch(readFileSync(`${directory}/files`, 'utf8'), '/store/');
  });
}

t.test('a program that is missing or fails has no output', async (t) => {
  t.equal(await hostSystem.run('echo', ['u 1']), 'u 1\n');
  t.equal(await hostSystem.run('false', []), undefined);
  t.equal(await hostSystem.run(`${t.testdir()}/missing`, []), undefined);
});
