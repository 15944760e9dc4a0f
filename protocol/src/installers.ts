// What a node says about the installers of the desktop app. It names no address and no file: a client makes both from the system
// and the version, so a hostile node cannot put anything else into a link.

import { decodeKnownFields } from './encoding/cbor.ts';
import { array, map, textThat, uint } from './encoding/schema.ts';

export const INSTALLERS_PATH = '/installers';

/** macOS has no installer, and gets the npm package. */
export const INSTALLER_SYSTEMS = ['windows', 'linux', 'macos'] as const;

export interface Installer {
  readonly system: (typeof INSTALLER_SYSTEMS)[number];
  readonly version: string;
  /** Unknown if the file is at another address. */
  readonly size?: number;
}

/** How a client asks for the list. */
export const INSTALLERS_REQUEST = {
  path: INSTALLERS_PATH,
  timeoutMs: 10_000,
  answerBytesMax: 4096,
};

const VERSION = /^\d{1,6}\.\d{1,6}\.\d{1,6}$/;

const listSchema = map({
  installers: array(
    map(
      {
        system: textThat(() => true, 'must be text'),
        version: textThat((text) => VERSION.test(text), 'must be a version'),
      },
      { size: uint() },
    ),
    32,
  ),
});

/** The name that a release gives the file. */
export function installerName({ system, version }: Installer): string {
  return {
    windows: `rockpool-${version}-setup.exe`,
    linux: `rockpool_${version}_amd64.deb`,
    macos: `rockpool-${version}.tgz`,
  }[system];
}

/** Undefined if no release has a file of that name. */
export function installerNamed(name: string): Installer | undefined {
  const version = name.split(/[-_]|\.tgz/)[1] ?? '';
  if (!VERSION.test(version)) return undefined;
  const all = INSTALLER_SYSTEMS.map((system) => ({ system, version }));
  return all.find((it) => installerName(it) === name);
}

export function isNewerVersion(version: string, than: string): boolean {
  return version.localeCompare(than, 'en', { numeric: true }) > 0;
}

/** At most one for each system that this release knows. Undefined if the answer is no such list; 404 means that there are none. */
export function readInstallers(
  answer: { readonly status: number; readonly body: Uint8Array } | undefined,
): readonly Installer[] | undefined {
  if (answer?.status !== 200) return answer?.status === 404 ? [] : undefined;
  const list = decodeKnownFields(answer.body, listSchema, INSTALLERS_REQUEST.answerBytesMax);
  if (!list.ok) return undefined;
  return INSTALLER_SYSTEMS.flatMap((system) => {
    const found = list.value.installers.find((it) => it.system === system);
    return found === undefined ? [] : { ...found, system };
  });
}
