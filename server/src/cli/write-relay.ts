// Writes the files of the relay, if the settings ask for one, for the commands that run before the first start of a node.

import type { Environment, Terminal } from '@rockpool/cli';
import { loadConfig } from '../config.ts';
import { replaceFile } from '../replace-file.ts';
import { writeRelayFiles } from '../turn/write-relay-files.ts';
import { printProblems } from './config-command.ts';

/**
 * Returns false if a relay is wanted but a setting is invalid. RELAY_SECRET, if set, is the secret shared with the
 * relays on other machines or with the operator's own TURN servers.
 */
export function writeRelay(env: Environment, terminal: Terminal): boolean {
  const loaded = loadConfig(env);
  if (loaded.ok && loaded.config.relay !== undefined) {
    const path = writeRelayFiles(loaded.config.relay, env['RELAY_SECRET']);
    terminal.out(`Wrote the relay's configuration: ${path}`);
  } else if (loaded.ok && loaded.config.turn.access !== undefined && env['RELAY_SECRET']) {
    replaceFile(loaded.config.turn.access.file, env['RELAY_SECRET']);
  } else if (!loaded.ok && env['ROCKPOOL_RELAY']) {
    printProblems(terminal, loaded.problems);
    return false;
  }
  return true;
}
