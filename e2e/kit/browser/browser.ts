// Finds and starts Chromium: headless for tests, with a window for the demo. Tests use the machine's own Chromium or, if it
// has none, the one of an npm package. A missing browser is an error, so that no test is skipped silently.
import { access, constants } from 'node:fs/promises';
import { type Browser, type BrowserContext, chromium } from 'playwright-core';
import { packagedChromium } from './packaged-chromium.ts';

const SYSTEM_CHROMIUM = '/usr/bin/chromium';
const HEADLESS_SHELL = '/usr/bin/chromium-headless-shell';
const WINDOWED_BROWSERS = [
  SYSTEM_CHROMIUM,
  '/usr/bin/chromium-browser',
  '/snap/bin/chromium',
  '/usr/bin/google-chrome',
  '/Applications/Chromium.app/Contents/MacOS/Chromium',
  '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
];
const LAUNCH_TIMEOUT_MS = 30_000;

export interface InstalledBrowser {
  readonly name: 'system' | 'packaged';
  readonly executablePath: string;
  /** Additional environment variables for the browser's process. */
  readonly env: Readonly<Record<string, string>>;
}

/** All Chromium installations on this machine, the preferred one first. */
export async function installedBrowsers(): Promise<InstalledBrowser[]> {
  const found: InstalledBrowser[] = [];
  if (await isExecutable(SYSTEM_CHROMIUM)) {
    found.push({ name: 'system', executablePath: SYSTEM_CHROMIUM, env: {} });
  }
  const packaged = await packagedChromium();
  if (packaged) found.push({ name: 'packaged', ...packaged });
  return found;
}

/** The machine's own Chromium, or the packaged one. */
export async function preferredBrowser(): Promise<InstalledBrowser> {
  if (await isExecutable(SYSTEM_CHROMIUM)) {
    return { name: 'system', executablePath: SYSTEM_CHROMIUM, env: {} };
  }
  const packaged = await packagedChromium();
  if (packaged) return { name: 'packaged', ...packaged };
  throw new Error(`no browser: install Debian's "chromium", expected at ${SYSTEM_CHROMIUM}`);
}

/** Chromium without its own controls, if it is installed. It needs less processor time, but has no microphone or notifications. */
export async function headlessShell(): Promise<InstalledBrowser> {
  if (!(await isExecutable(HEADLESS_SHELL))) return preferredBrowser();
  return { name: 'system', executablePath: HEADLESS_SHELL, env: {} };
}

export interface BrowserOptions {
  readonly browser?: InstalledBrowser;
  /** Additional trusted authorities: SHA-256 of the public key (SPKI, DER), in base64. */
  readonly trustedKeys?: readonly string[];
  /** Whether pages see mDNS names instead of local addresses, and no loopback addresses. This is the default of Chromium. */
  readonly hidesLocalAddresses?: boolean;
  /** For pages that run for only a second: no optimizing compilers, and no new frame for each document. */
  readonly hasBriefPages?: boolean;
  /** The URL of a proxy for all connections, also those to loopback. */
  readonly proxy?: string;
}

/** Starts a headless Chromium. The caller closes it. */
export async function openBrowser(options: BrowserOptions = {}): Promise<Browser> {
  const headless = await headlessOptions(options);
  return inSandboxIfPossible((chromiumSandbox) =>
    chromium.launch({ ...headless, chromiumSandbox }),
  );
}

/**
 * Starts a headless Chromium with a profile on the disk. Other contexts keep files and databases in memory. The caller
 * closes it.
 */
export async function openProfile(
  profileDirectory: string,
  options: BrowserOptions = {},
): Promise<BrowserContext> {
  const headless = await headlessOptions(options);
  return inSandboxIfPossible((chromiumSandbox) =>
    chromium.launchPersistentContext(profileDirectory, { ...headless, chromiumSandbox }),
  );
}

async function headlessOptions(options: BrowserOptions) {
  const { executablePath, env } = options.browser ?? (await preferredBrowser());
  const { trustedKeys = [], hidesLocalAddresses = false, hasBriefPages = false } = options;
  const features = [...DISABLED_FEATURES, ...(hasBriefPages ? ['RenderDocument'] : [])];
  const trust =
    trustedKeys.length === 0
      ? []
      : [`--ignore-certificate-errors-spki-list=${trustedKeys.join(',')}`];
  return {
    executablePath,
    args: [
      ...['--headless=new', '--disable-gpu', ...FLAGS, ...trust],
      ...(hasBriefPages ? ['--js-flags=--max-opt=1'] : []),
      // No test hears the machine's own microphone.
      '--use-fake-device-for-media-stream',
      ...(hidesLocalAddresses ? [disabled(features)] : shownAddresses(features)),
    ],
    ...(options.proxy && { proxy: { server: options.proxy, bypass: '<-loopback>' } }),
    timeout: LAUNCH_TIMEOUT_MS,
    env: { ...process.env, ...env },
  };
}

/** Starts a Chromium with a window and its own profile. The caller closes it. */
export async function openWindow(
  executablePath: string,
  profileDirectory: string,
): Promise<BrowserContext> {
  return inSandboxIfPossible((chromiumSandbox) =>
    chromium.launchPersistentContext(profileDirectory, {
      executablePath,
      headless: false,
      args: ['--ozone-platform-hint=auto', ...FLAGS, ...shownAddresses()],
      chromiumSandbox,
      // Resize the page with its window.
      viewport: null,
      timeout: LAUNCH_TIMEOUT_MS,
      // The caller handles signals.
      handleSIGINT: false,
      handleSIGTERM: false,
      handleSIGHUP: false,
    }),
  );
}

/** Finds an installed browser that can open windows. */
export async function windowedBrowser(): Promise<string | undefined> {
  for (const path of WINDOWED_BROWSERS) if (await isExecutable(path)) return path;
  return undefined;
}

async function inSandboxIfPossible<Opened>(
  launch: (sandbox: boolean) => Promise<Opened>,
): Promise<Opened> {
  if (process.getuid?.() === 0) return launch(false);
  try {
    return await launch(true);
  } catch (error) {
    if (!isSandboxFailure(error)) throw error;
    process.stderr.write(
      'Chromium cannot use its sandbox, because this user may not create user namespaces. ' +
        'It runs without the sandbox, and only opens loopback pages.\n',
    );
    return launch(false);
  }
}

// The last --disable-features wins and replaces Playwright's list, so this list repeats the relevant entries.
const DISABLED_FEATURES = [
  'AimEnabled',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
  // These load pages of the browser's own controls for each context, which no test sees.
  'PreloadTopChromeWebUI',
  'WebUIOmniboxAimPopup',
  'WebUIOmniboxFullPopup',
  'WebUIOmniboxPopup',
  // Starts a process ahead for each context, which no page uses.
  'SpareRendererForSitePerProcess',
];

const FLAGS = [
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** For a Chromium that is not started by Playwright. */
export function ownFlags(): readonly string[] {
  const sandbox = process.getuid?.() === 0 ? ['--no-sandbox'] : [];
  return [
    '--disable-gpu',
    '--use-fake-device-for-media-stream',
    ...sandbox,
    ...FLAGS,
    ...shownAddresses(),
  ];
}

function shownAddresses(disabledFeatures: readonly string[] = DISABLED_FEATURES): string[] {
  return [
    // WebRTC ignores loopback by default, but a machine without a network has no other address.
    '--allow-loopback-in-peer-connection',
    // Show loopback and host addresses instead of mDNS names, so that two contexts can connect.
    disabled(['WebRtcHideLocalIpsWithMdns', ...disabledFeatures]),
  ];
}

function disabled(features: readonly string[]): string {
  return `--disable-features=${features.join(',')}`;
}

function isSandboxFailure(error: unknown): boolean {
  return error instanceof Error && /sandbox|namespace|Operation not permitted/i.test(error.message);
}

async function isExecutable(path: string): Promise<boolean> {
  return access(path, constants.X_OK).then(
    () => true,
    () => false,
  );
}
