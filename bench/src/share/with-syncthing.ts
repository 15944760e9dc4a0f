// Two Syncthing devices that share a folder and know each other's address on loopback. Discovery, relays, NAT traversal,
// upgrades and reports are off. The time begins with the request to scan.

import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readdir, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { freeTcpPort } from '@rockpool/server';
import type { Peer } from '../harness/peer-version.ts';
import { execute, type OpenSharing, type StartServer, until, untilPrinted } from './sharing.ts';

export const SYNCTHING: Peer = {
  program: 'syncthing',
  oldest: [2, 0],
  howToGet:
    'run "micromamba create -p DIR -c conda-forge syncthing", and put DIR/bin first on the PATH',
};

const OPTIONS = {
  globalAnnounceEnabled: false,
  localAnnounceEnabled: false,
  relaysEnabled: false,
  natEnabled: false,
  stunKeepaliveStartS: 0,
  urAccepted: -1,
  crashReportingEnabled: false,
  autoUpgradeIntervalH: 0,
  startBrowser: false,
  reconnectionIntervalS: 5,
  // It would lose against other programs on a busy machine.
  setLowPriority: false,
};

interface Device {
  readonly id: string;
  readonly home: string;
  readonly folder: string;
  readonly port: number;
  readonly apiPort: number;
}

/** `watching` has the attributes of the folder that say how it notices changes. */
export async function startSyncthing(directory: string, start: StartServer, watching: string) {
  const [from, to] = [await newDevice(join(directory, 'a')), await newDevice(join(directory, 'b'))];
  const key = randomUUID();
  const serve = async (device: Device) => {
    await writeFile(join(device.home, 'config.xml'), configOf(device, [from, to], key, watching));
    const server = await start({
      command: 'syncthing',
      args: ['serve', '--home', device.home, '--no-browser', '--no-restart', '--no-upgrade'],
      // Without the process that would watch it, and hide its CPU time.
      environment: { STMONITORED: 'yes' },
    });
    await untilPrinted(server, 'Access the GUI');
    return server;
  };
  const servers = [await serve(from), await serve(to)] as const;
  const scan = async () => {
    const url = `http://127.0.0.1:${from.apiPort}/rest/db/scan?folder=bench`;
    const answer = await fetch(url, { method: 'POST', headers: { 'X-API-Key': key } });
    if (!answer.ok) throw new Error(await answer.text());
  };
  return { from, to, servers, scan };
}

export const withSyncthing: OpenSharing = async (directory, start) => {
  const watching = 'rescanIntervalS="0" fsWatcherEnabled="false"';
  const { from, to, servers, scan } = await startSyncthing(directory, start, watching);
  const prepare = async (path: string) => void (await execute('cp', ['-rl', path, from.folder]));
  const share = async (path: string) => {
    const target = join(to.folder, basename(path));
    const names = (await stat(path)).isFile() ? [''] : await readdir(path);
    const pending = names.map((name) => join(target, name));
    await scan();
    await until(servers[1], () => {
      while (pending.length > 0 && existsSync(pending.at(-1) ?? '')) pending.pop();
      return pending.length === 0;
    });
  };
  // The devices are connected once a file has arrived.
  await prepare(join(from.home, 'cert.pem'));
  await share(join(from.home, 'cert.pem'));
  return { into: to.folder, servers, prepare, share };
};

async function newDevice(home: string): Promise<Device> {
  const folder = join(home, 'folder');
  await mkdir(join(folder, '.stfolder'), { recursive: true });
  const syncthing = async (...args: string[]) => (await execute('syncthing', args)).stdout.trim();
  await syncthing('generate', '--no-port-probing', '--home', home);
  const id = await syncthing('device-id', '--home', home);
  return { id, home, folder, port: await freeTcpPort(), apiPort: await freeTcpPort() };
}

function configOf(own: Device, devices: readonly Device[], key: string, watching: string): string {
  const address = ({ port }: Device) => `tcp://127.0.0.1:${port}`;
  return `<configuration version="36">
  <folder id="bench" path="${own.folder}" ${watching}>
    ${devices.map(({ id }) => `<device id="${id}"/>`).join('')}
  </folder>
  ${devices.map((it) => `<device id="${it.id}"><address>${address(it)}</address></device>`).join('')}
  <gui enabled="true"><address>127.0.0.1:${own.apiPort}</address><apikey>${key}</apikey></gui>
  <options>
    <listenAddress>${address(own)}</listenAddress>
    ${Object.entries(OPTIONS)
      .map(([name, value]) => `<${name}>${value}</${name}>`)
      .join('')}
  </options>
</configuration>`;
}
