// Runs Debian's Firefox headless, with a temporary profile and a virtual authenticator.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { access, constants, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { untilUnused } from '../browser/profile-users.ts';
import type { Participant } from '../journey.ts';
import { eventually } from '../waiting.ts';
import { Marionette } from './marionette.ts';

const PROGRAM = '/usr/bin/firefox-esr';
const ELEMENT = 'element-6066-11e4-a52e-4f735466cecf';

const ENTER_KEY = '\uE007';

const PREFERENCES = {
  // Choose a free port. Firefox writes it to a file in the profile.
  'marionette.port': 0,
  // Two browsers on one machine connect over loopback, with plain addresses instead of mDNS names.
  'media.peerconnection.ice.loopback': true,
  'media.peerconnection.ice.obfuscate_host_addresses': false,
  // No test hears the machine's own microphone.
  'media.navigator.streams.fake': true,
  'media.navigator.permission.disabled': true,
  'security.webauth.webauthn_enable_softtoken': true,
  'security.webauth.webauthn_enable_usbtoken': false,
  'app.update.enabled': false,
  'browser.shell.checkDefaultBrowser': false,
  'datareporting.policy.dataSubmissionEnabled': false,
  'network.captive-portal-service.enabled': false,
  'network.connectivity-service.enabled': false,
} as const;

export class Firefox implements Participant {
  readonly name = 'firefox';
  /** Marionette does not report console errors. */
  readonly complaints = [];
  readonly #marionette: Marionette;
  readonly #child: ChildProcess;
  readonly #profile: string;

  private constructor(marionette: Marionette, child: ChildProcess, profile: string) {
    this.#marionette = marionette;
    this.#child = child;
    this.#profile = profile;
  }

  static missingRequirement(): Promise<string | undefined> {
    return access(PROGRAM, constants.X_OK).then(
      () => undefined,
      () => `there is no ${PROGRAM}; the Debian package firefox-esr brings it`,
    );
  }

  static async open(): Promise<Firefox> {
    const profile = await mkdtemp(join(tmpdir(), 'rockpool-firefox-'));
    const lines = Object.entries(PREFERENCES).map(([name, value]) => {
      return `user_pref(${JSON.stringify(name)}, ${JSON.stringify(value)});\n`;
    });
    await writeFile(join(profile, 'user.js'), lines.join(''));
    const args = ['--headless', '--marionette', '--no-remote', '--profile', profile];
    const child = spawn(PROGRAM, args, { stdio: 'ignore', env: { ...process.env, HOME: profile } });
    try {
      const marionette = await connectToFirefox(profile, child);
      await marionette.send('WebDriver:NewSession', { capabilities: {} });
      return new Firefox(marionette, child, profile);
    } catch (error) {
      child.kill('SIGKILL');
      await rm(profile, { recursive: true, force: true });
      throw error;
    }
  }

  async visit(url: string): Promise<void> {
    await this.#marionette.send('WebDriver:Navigate', { url });
  }

  /** Later commands go to the new tab. */
  async openTab(url: string): Promise<void> {
    const opened = await this.#marionette.send('WebDriver:NewWindow', { type: 'tab' });
    await this.#marionette.send('WebDriver:SwitchToWindow', opened as { handle: string });
    await this.visit(url);
  }

  /** Adds a virtual authenticator, which confirms every passkey prompt. */
  async addAuthenticator(): Promise<void> {
    await this.#marionette.send('WebAuthn:AddVirtualAuthenticator', {
      protocol: 'ctap2_1',
      transport: 'internal',
      hasResidentKey: true,
      hasUserVerification: true,
      isUserVerified: true,
      isUserConsenting: true,
    });
  }

  /** Runs a function in the page, and resolves to its result. */
  async evaluate<Argument, Value>(
    script: (argument: Argument) => Promise<Value>,
    argument: Argument,
  ): Promise<Value> {
    const body = `const [argument, done] = arguments;
      const failed = (error) => done({ error: String(error) });
      (${script})(argument).then((value) => done({ value }), failed);`;
    const parameters = { script: body, args: [argument], newSandbox: false };
    const answer = await this.#marionette.send('WebDriver:ExecuteAsyncScript', parameters);
    const { value } = answer as { value: { value?: Value; error?: string } };
    if (value.error !== undefined) throw new Error(value.error);
    return value.value as Value;
  }

  /** Waits until the button is enabled, because WebDriver ignores clicks on disabled buttons without an error. */
  async press(button: string, within = ''): Promise<void> {
    const name = `normalize-space()='${button}' or @aria-label='${button}'`;
    const xpath = `${within}//button[${name}][not(@disabled or @aria-disabled="true")]`;
    await this.#marionette.send('WebDriver:ElementClick', { id: await this.#find(xpath) });
  }

  /** Chooses an action in the menu of a message. */
  async act(text: string, action: string): Promise<void> {
    const message = `//article[.//*[@class='entry-text']/*[normalize-space()='${text}']]`;
    const id = await this.#find(`${message}//button[@aria-label='Message actions']`);
    await this.#marionette.send('WebDriver:ElementSendKeys', { id, text: ENTER_KEY });
    await this.press(action, '//dialog');
  }

  async type(label: string, text: string): Promise<void> {
    const xpath = `//*[self::textarea or self::input][@aria-label='${label}' or @id=//label[.='${label}']/@for]`;
    const id = await this.#find(xpath);
    await this.#marionette.send('WebDriver:ElementSendKeys', { id, text });
  }

  async reads(text: string): Promise<void> {
    await this.#find(`//*[@aria-label='Messages']//*[normalize-space()='${text}']`);
  }

  async screenshot(path: string): Promise<void> {
    const taken = await this.#marionette.send('WebDriver:TakeScreenshot');
    await writeFile(path, (taken as { value: string }).value, 'base64');
  }

  async close(): Promise<void> {
    this.#marionette.close();
    if (this.#child.exitCode === null && this.#child.signalCode === null) {
      const ended = once(this.#child, 'exit');
      this.#child.kill('SIGKILL');
      await ended;
    }
    await untilUnused(this.#profile);
    await rm(this.#profile, { recursive: true, force: true });
  }

  /** Waits for an element. */
  async #find(xpath: string): Promise<string> {
    const query = { using: 'xpath', value: xpath };
    const found = await eventually(() => this.#marionette.send('WebDriver:FindElement', query));
    return (found as { value: Record<string, string> }).value[ELEMENT] ?? '';
  }
}

/** Firefox writes the port to a file in the profile when it listens. */
async function connectToFirefox(profile: string, child: ChildProcess): Promise<Marionette> {
  return eventually(async () => {
    if (child.exitCode !== null) throw new Error('Firefox ended at once');
    return Marionette.connect(await portIn(profile));
  });
}

async function portIn(profile: string): Promise<number> {
  const found = await readFile(join(profile, 'MarionetteActivePort'), 'utf8');
  return Number(found);
}
