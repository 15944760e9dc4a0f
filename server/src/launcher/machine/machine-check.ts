// What `rockpool config` also checks on an all-in-one machine, because operators run it before a restart.

import { accessSync, constants } from 'node:fs';
import { isInitialised } from '@rockpool/cluster';
import { passkeysProblem } from '../../before-start.ts';
import { loadConfig } from '../../config.ts';
import { OperatorFailure } from '../../operator-errors.ts';
import { readOwnCertificate } from '../own-certificate.ts';
import { ownPeerAddress } from './machine-data.ts';
import type { MachineSettings } from './machine-settings.ts';

/** The files and addresses that the settings name, and this machine lacks. The node's own problems are left to its command. */
export async function missingOnMachine(settings: MachineSettings): Promise<readonly string[]> {
  const { nodeEnv, certificate, dataDir } = settings;
  const loaded = loadConfig(nodeEnv);
  if (!loaded.ok) return [];
  const { config } = loaded;
  const { directory } = config.backup;
  const problems: string[] = [];
  try {
    if (directory?.startsWith(`${dataDir}/`) === false) accessSync(directory, constants.W_OK);
  } catch {
    problems.push(
      `ROCKPOOL_BACKUP_DIR cannot be written. Mount ${directory}, and give it to user ${process.getuid?.()}.`,
    );
  }
  try {
    const hosts = config.origins.map((origin) => new URL(origin).hostname);
    if (certificate !== undefined) readOwnCertificate(certificate, hosts);
    await ownPeerAddress(config);
  } catch (error) {
    if (!(error instanceof OperatorFailure)) throw error;
    problems.push(error.message);
  }
  const hasData = await isInitialised(config.dataDir);
  const ofPasskeys = hasData && (await passkeysProblem(nodeEnv, [config.dataDir]));
  return ofPasskeys ? [...problems, ofPasskeys] : problems;
}
