// Defines the list of desktop installers that a node serves. The list contains no URL and no file name: a client builds
// both from the system and the version, so a hostile node cannot put anything else into a download link.

import { decodeKnownFields } from './encoding/cbor.ts';
import { array, map, textThat, uint } from './encoding/schema.ts';

export const INSTALLERS_PATH = '/installers';

/** macOS has no installer, so its entry stands for the npm package. */
export const INSTALLER_SYSTEMS = ['windows', 'linux', 'macos'] as const;

export interface Installer {
  readonly system: (typeof INSTALLER_SYSTEMS)[number];
  readonly version: string;
  /** The size is absent if the file is hosted at another address. */
  readonly size?: number;
}

/** A client requests the list of installers with these options. */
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

/** Returns the file name that the installer has in a release. */
export function installerName({ system, version }: Installer): string {
  return {
    windows: `rockpool-${version}-setup.exe`,
    linux: `rockpool_${version}_amd64.deb`,
    macos: `rockpool-${version}.tgz`,
  }[system];
}

/** Parses an installer's file name. Returns undefined if no release would have a file of that name. */
export function installerNamed(name: string): Installer | undefined {
  const version = name.split(/[-_]|\.tgz/)[1] ?? '';
  if (!VERSION.test(version)) return undefined;
  const all = INSTALLER_SYSTEMS.map((system) => ({ system, version }));
  return all.find((it) => installerName(it) === name);
}

export function isNewerVersion(version: string, than: string): boolean {
  return version.localeCompare(than, 'en', { numeric: true }) > 0;
}

/**
 * Returns at most one installer for each system that this release knows. Status 404 means that there are no installers;
 * any other answer that is not a valid list gives undefined.
 */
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
