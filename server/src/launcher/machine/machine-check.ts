// Extends `rockpool config` on an all-in-one machine with checks of files and addresses. Operators run that command
// before a restart, to learn whether the start would fail.

import { once } from 'node:events';
import { accessSync, constants } from 'node:fs';
import { createServer } from 'node:net';
import { isInitialised } from '@rockpool/cluster';
import { passkeysProblem } from '../../before-start.ts';
import { loadConfig } from '../../config.ts';
import { OperatorFailure } from '../../operator-errors.ts';
import { invalidDatesWarning, readOwnCertificate } from '../own-certificate.ts';
import { ownPeerAddress } from './machine-data.ts';
import type { MachineSettings } from './machine-settings.ts';

/**
 * Reports the files and addresses that the settings name but this machine lacks. Problems in the node's own
 * configuration are left to the `config` command.
 */
export async function missingOnMachine(settings: MachineSettings): Promise<readonly string[]> {
  const { nodeEnv, certificate, dataDir, behindProxy } = settings;
  const loaded = loadConfig(nodeEnv);
  if (!loaded.ok) return [];
  const { config } = loaded;
  const { directory } = config.backup;
  const problems: string[] = [];
  if (
    directory?.startsWith(`${dataDir}/`) === false &&
    !hasAccess(constants.W_OK, `${directory}/.`)
  ) {
    problems.push(
      `ROCKPOOL_BACKUP_DIR cannot be written. Mount ${directory}, and give it to user ${process.getuid?.()}.`,
    );
  }
  const authorities = nodeEnv['NODE_EXTRA_CA_CERTS'];
  if (authorities && !hasAccess(constants.R_OK, authorities))
    problems.push(`NODE_EXTRA_CA_CERTS cannot be read. Mount ${authorities}.`);
  if (behindProxy && !(await isOwnAddress(behindProxy.host)))
    problems.push(`${behindProxy.host} in ROCKPOOL_BEHIND_PROXY is no address of this machine.`);
  try {
    const hosts = config.origins.map((origin) => new URL(origin).hostname);
    const dates =
      certificate && invalidDatesWarning(certificate, readOwnCertificate(certificate, hosts));
    if (dates) problems.push(dates);
    await ownPeerAddress(config);
  } catch (error) {
    if (!(error instanceof OperatorFailure)) throw error;
    problems.push(error.message);
  }
  const hasData = await isInitialised(config.dataDir);
  const ofPasskeys = hasData && (await passkeysProblem(nodeEnv, [config.dataDir]));
  return ofPasskeys ? [...problems, ofPasskeys] : problems;
}

function hasAccess(mode: number, path: string): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}

async function isOwnAddress(host: string): Promise<boolean> {
  const server = createServer().listen(0, host);
  const listens = once(server, 'listening').then(
    () => true,
    () => false,
  );
  return listens.finally(() => server.close());
}
