// Chooses the program that shows a window: Chromium, Chrome or Edge in app mode, or else the default browser. It runs with
// the person's own profile, so that links, and the web client with its passkeys, open where the person expects them.

import { existsSync } from 'node:fs';
import { posix, win32 } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Environment } from './desktop/setup.ts';
import { PLATFORM } from './platform.ts';

const WINDOW_SIZE = '1200,800';
const LINUX_NAMES = [
  'chromium',
  'chromium-browser',
  'google-chrome',
  'google-chrome-stable',
  'microsoft-edge',
  'microsoft-edge-stable',
];
const MACOS_NAMES = ['Chromium', 'Google Chrome', 'Microsoft Edge'];
const WINDOWS_PATHS = [
  'Chromium/Application/chrome.exe',
  'Google/Chrome/Application/chrome.exe',
  'Microsoft/Edge/Application/msedge.exe',
];

export interface Computer {
  /** Default: that of this process. */
  readonly platform?: NodeJS.Platform;
  readonly env: Environment;
  exists?(path: string): boolean;
}

/** The program and its arguments. `choice`: a program that has an app mode, or `default`. */
export function browserCommand(url: string, choice: string | undefined, computer: Computer) {
  const { platform = PLATFORM, env, exists = existsSync } = computer;
  const program = choice || candidates(platform, env).find(exists);
  if (program !== undefined && program !== 'default') {
    return [program, `--app=${url}`, `--window-size=${WINDOW_SIZE}`] as const;
  }
  if (platform === 'win32') {
    // The shell of Windows does not decode UTF-8 in a file URL, so it gets the path.
    const target = url.startsWith('file:') ? fileURLToPath(url, { windows: true }) : url;
    return ['rundll32', 'url.dll,FileProtocolHandler', target] as const;
  }
  return [platform === 'darwin' ? 'open' : 'xdg-open', url] as const;
}

/** False on a Linux without a graphical session, as over SSH. */
export function canShowWindows(env: Environment, platform = PLATFORM): boolean {
  return platform !== 'linux' || Boolean(env['DISPLAY'] || env['WAYLAND_DISPLAY']);
}

function candidates(platform: NodeJS.Platform, env: Environment): readonly string[] {
  if (platform === 'win32') {
    const roots = ['LOCALAPPDATA', 'PROGRAMFILES', 'PROGRAMFILES(X86)'].flatMap(
      (name) => env[name] ?? [],
    );
    return WINDOWS_PATHS.flatMap((path) => roots.map((root) => win32.join(root, path)));
  }
  if (platform === 'darwin') {
    const roots = ['/Applications', `${env['HOME'] ?? ''}/Applications`];
    return MACOS_NAMES.flatMap((name) =>
      roots.map((root) => `${root}/${name}.app/Contents/MacOS/${name}`),
    );
  }
  const roots = (env['PATH'] ?? '').split(':').filter((path) => path.startsWith('/'));
  return LINUX_NAMES.flatMap((name) => roots.map((root) => posix.join(root, name)));
}
