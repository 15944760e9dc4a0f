// Finds the data directory for a command: --data, else ROCKPOOL_DATA from the environment or from the file that ROCKPOOL_CONFIG names.
// If neither is set, commands that ask a running node use the cluster of `rockpool up`.

import { existsSync, readdirSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { type Environment, INSTALLATION, IS_CLONE, UsageError } from '@rockpool/cli';
import { VARIABLES } from '../config-variables.ts';
import { askStatus, ControlError } from '../control/control-client.ts';
import { CONTROL_SOCKET, type NodeStatus } from '../control/control-messages.ts';
import { isLauncherDirectory } from '../launcher/launcher-file.ts';
import { launcherData } from '../launcher/launcher-options.ts';
import { isNodeDirectory } from '../node-directory.ts';
import { Problem, parsePath } from '../setting-values.ts';
import { gatherSettings, readSettingsFile } from '../settings.ts';

const NODES_ASKED_MAX = 16;

/**
 * Returns the data directory for commands that create a node or read a stopped node. Throws a UsageError if the setting
 * is invalid.
 */
export function dataDirectory(env: Environment, option: string | undefined): string {
  return option === undefined ? readSetting(env, VARIABLES.ROCKPOOL_DATA.initial) : resolve(option);
}

/**
 * Returns the data directory for commands that query a running node. Among several nodes it chooses one that answers,
 * preferably a ready one. It avoids the nodes whose names or ids are in `about`, such as a node that is being removed.
 */
export async function runningNodeDirectory(
  env: Environment,
  option: string | undefined,
  about: readonly string[] = [],
): Promise<string> {
  const directory =
    option === undefined ? readSetting(env, defaultDirectory(env)) : resolve(option);
  if (existsSync(join(directory, CONTROL_SOCKET))) return directory;
  const answers = await Promise.all(nodeDirectoriesIn(directory).map(answerOf));
  const found = answers.filter((answer) => answer !== undefined);
  const isOther = ({ status: { cluster } }: Answer) => {
    return !about.includes(cluster.self.name) && !about.includes(cluster.self.id);
  };
  const others = found.filter(isOther);
  const chosen = others.find(({ status }) => status.ready) ?? others[0] ?? found[0];
  return chosen?.dataDir ?? directory;
}

/**
 * Returns the data directories of the nodes inside a directory, or the directory itself if it contains none. The nodes
 * need not be running.
 */
export function nodeDirectories(env: Environment, option: string | undefined): readonly string[] {
  const directory =
    option === undefined ? readSetting(env, defaultDirectory(env)) : resolve(option);
  const names = existsSync(directory) ? readdirSync(directory).filter(isNodeDirectory) : [];
  return names.length === 0 ? [directory] : names.map((name) => join(directory, name));
}

interface Answer {
  readonly dataDir: string;
  readonly status: NodeStatus;
}

async function answerOf(dataDir: string): Promise<Answer | undefined> {
  try {
    return { dataDir, status: await askStatus(dataDir) };
  } catch (error) {
    if (error instanceof ControlError) return undefined;
    throw error;
  }
}

function nodeDirectoriesIn(directory: string): readonly string[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory)
    .filter((name) => isNodeDirectory(name) && existsSync(join(directory, name, CONTROL_SOCKET)))
    .sort((one, other) => one.localeCompare(other, 'en', { numeric: true }))
    .slice(0, NODES_ASKED_MAX)
    .map((name) => join(directory, name));
}

function readSetting(env: Environment, fallback: string): string {
  const file = readSettingsFile(env);
  const { given } = gatherSettings(env, file.ok ? file.content : {});
  const text = given.get('ROCKPOOL_DATA')?.value;
  if (text === undefined) {
    // Problems in the settings file are reported instead of using the default, because the file may contain
    // ROCKPOOL_DATA under a misspelt name.
    const problems = file.ok ? gatherSettings({}, file.content).problems : [file.problem];
    if (problems.length > 0) throw new UsageError(problems.join('\n'));
    return resolve(fallback);
  }
  const path = parsePath(text);
  if (path instanceof Problem) throw new UsageError(`ROCKPOOL_DATA is "${text}" and ${path.words}`);
  return path;
}

/** In a git clone, the cluster of `rockpool up` is the default only for commands that run inside the clone. */
function defaultDirectory(env: Environment): string {
  const own = VARIABLES.ROCKPOOL_DATA.initial;
  const ofLauncher = launcherData(env);
  const applies = !IS_CLONE || !relative(INSTALLATION, process.cwd()).startsWith('..');
  const isThere = existsSync(ofLauncher) && isLauncherDirectory(ofLauncher);
  return !existsSync(own) && applies && isThere ? ofLauncher : own;
}
