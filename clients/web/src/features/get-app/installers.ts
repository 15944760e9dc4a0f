// Finds out which installers the servers offer, and which installer is for this device.

import {
  INSTALLERS_PATH,
  INSTALLERS_REQUEST,
  type Installer,
  installerName,
  isNewerVersion,
  readInstallers,
} from '@rockpool/protocol';
import { useEffect, useState } from 'react';
import { publicOrigin } from '../../platform/adapters/agent-window.ts';
import { systemName } from '../../platform/adapters/browser-name.ts';
import { browserHttp } from '../../platform/adapters/http.ts';
import { pageVersion } from '../../platform/adapters/page-build.ts';
import { useServices, useView } from '../../platform/services.ts';

/** Returns undefined on phones, tablets and Chromebooks. An iPad reports itself as a Mac, but no Mac has a touch screen. */
export function ownSystem({
  userAgent,
  maxTouchPoints,
}: Pick<Navigator, 'userAgent' | 'maxTouchPoints'> = navigator): Installer['system'] | undefined {
  const name = systemName(userAgent);
  if (name === 'Mac') return maxTouchPoints > 1 ? undefined : 'macos';
  return name === 'Windows' ? 'windows' : name === 'Linux' ? 'linux' : undefined;
}

/**
 * Returns undefined until the servers have answered. The list is requested again after each reconnection, because the
 * nodes may have been restarted for an upgrade.
 */
export function useInstallers(): readonly Installer[] | 'unknown' | undefined {
  const { askAgent } = useServices();
  const { status, versionError } = useView().server;
  const isReachable = status === 'online' || versionError !== undefined;
  const [installers, setInstallers] = useState<readonly Installer[] | 'unknown'>();
  useEffect(() => {
    if (!isReachable) return;
    let isCurrent = true;
    const asked = askAgent
      ? askAgent('installers', {}).then((result) => (result.ok ? result.value : undefined))
      : browserHttp.send(INSTALLERS_REQUEST).answer.then(readInstallers);
    void asked.then((list) => isCurrent && setInstallers(list ?? 'unknown'));
    return () => {
      isCurrent = false;
    };
  }, [askAgent, isReachable]);
  return installers ?? (isReachable ? undefined : 'unknown');
}

/** Returns the version of the installer for this system, if that version is newer than this page's. */
export function newerVersion(installers: ReturnType<typeof useInstallers>): string | undefined {
  if (typeof installers !== 'object') return undefined;
  const version = installers.find(({ system }) => system === ownSystem())?.version;
  return version !== undefined && isNewerVersion(version, pageVersion()) ? version : undefined;
}

export function addressOf(installer: Installer): string {
  return `${publicOrigin()}${INSTALLERS_PATH}/${installerName(installer)}`;
}
