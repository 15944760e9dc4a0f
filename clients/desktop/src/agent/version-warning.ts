// Builds the warning that the agent and the servers use different protocol versions.

import type { ActionError, Platform } from '@rockpool/client-core';
import { hostSystem } from '@rockpool/system/host-system';

const SYSTEMS: Readonly<Record<string, string>> = { win32: 'windows', darwin: 'macos' };

/** Returns the version warning. If this client is outdated, adds the URL of the servers' installer for this operating system. */
export async function versionWarning(
  { code, message, remedy }: ActionError,
  { http, origin }: { readonly http?: Platform['http']; readonly origin: string },
): Promise<string> {
  const warning = `${message} ${remedy} (${code})`;
  if (code !== 'CLIENT_OUTDATED') return warning;
  const { INSTALLERS_PATH, INSTALLERS_REQUEST, installerName, readInstallers } = await import(
    '@rockpool/protocol/installers'
  );
  const installers = readInstallers(await http?.send(INSTALLERS_REQUEST).answer);
  const own = installers?.find(
    ({ system }) => system === (SYSTEMS[hostSystem.platform] ?? 'linux'),
  );
  return own === undefined
    ? `${warning} Ask whoever runs the servers for the new version.`
    : `${warning} Download: ${origin}${INSTALLERS_PATH}/${installerName(own)}`;
}

/** Returns the warning like `versionWarning`, but does not ask the servers for an installer. */
export function versionText({ code, message, remedy }: ActionError): string {
  const hint = code === 'CLIENT_OUTDATED' ? ' `rockpool status --agent` names the download.' : '';
  return `${message} ${remedy} (${code})${hint}`;
}
