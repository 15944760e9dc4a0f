// A phone with its profile on the disk. Between two uses its processes are stopped, and only its push service hears anything.
import { setTimeout } from 'node:timers/promises';
import { decodePush } from '@rockpool/protocol/push';
import type { PushServiceStub } from '@rockpool/protocol/testing';
import { openProfile } from '../browser/browser.ts';
import { processesOf, setVisibility } from '../browser/processes.ts';
import { PHONE } from '../browser/touch-checks.ts';
import { NotifiedBrowser } from '../devices/notified-browser.ts';
import { Person } from '../person.ts';
import { shiftClock } from '../released/shift-clock.ts';
import { type Calendar, DAY_MS } from './calendar.ts';
import { AWAY, expect, LINGER_MS, linger, PATIENCE_MS, softly, visit } from './visits.ts';

export interface Surroundings {
  readonly origin: string;
  readonly stub: PushServiceStub;
  readonly calendar: Calendar;
}

export interface Update {
  /** What the push is about: the state of a call, a subject such as `photos`, or its text. */
  readonly push: string;
  /** The notification, as `TITLE | BODY`. */
  readonly words: string;
  readonly button?: string;
}

type Act = (person: Person) => Promise<unknown>;

const UNREADABLE = 'unreadable';

export class Phone {
  person!: Person;
  browser!: NotifiedBrowser;
  readonly name: string;
  readonly #directory: string;
  readonly #world: Surroundings;
  /** The requests of the push service before this one have been delivered. */
  #delivered = 0;
  #resume: (() => Promise<void>) | undefined;

  private constructor(name: string, directory: string, world: Surroundings) {
    this.name = name;
    this.#directory = directory;
    this.#world = world;
  }

  static async buy(name: string, directory: string, world: Surroundings): Promise<Phone> {
    const phone = new Phone(name, directory, world);
    await phone.#boot();
    return phone;
  }

  async #boot(): Promise<void> {
    const { origin, stub, calendar } = this.#world;
    const profile = await openProfile(this.#directory);
    await profile.addInitScript(shiftClock, calendar.shiftMs);
    this.browser = await NotifiedBrowser.attach(profile, origin, stub);
    this.person = await Person.in(profile, this.name);
    profile.setDefaultTimeout(PATIENCE_MS);
    const { page } = this.person;
    await page.setViewportSize(PHONE.viewport);
    await page.emulateMedia({ reducedMotion: 'reduce' });
    const session = await profile.newCDPSession(page);
    await session.send('Emulation.setTouchEmulationEnabled', { enabled: true });
  }

  /** Takes the offer of the page. */
  async allowNotifications(): Promise<void> {
    await this.person.button('Turn on notifications').filter({ visible: true }).first().click();
    await this.browser.isSubscribed();
    await this.#permit();
  }

  /** Playwright refuses every permission that it has not granted. */
  #permit(): Promise<void> {
    const permissions = ['notifications', 'background-sync', 'microphone'];
    return this.person.page.context().grantPermissions(permissions, { origin: this.#world.origin });
  }

  /** Unlocks the phone, opens the app, acts, and locks it. */
  async use(what: string, act: Act): Promise<void> {
    await this.#show(what, async (person) => {
      await act(person);
      // People do what the screen asks, and so a busy machine does not decide what has left.
      await expect(
        person.page.getByText(/Keep Rockpool on the screen/).filter({ visible: true }),
      ).toHaveCount(0);
    });
    await this.#lock();
  }

  /** Like `use`, but the system kills the browser afterwards. */
  async useAndKill(what: string, act: Act): Promise<void> {
    await this.#show(what, act);
    const [passkeys, before] = [await this.person.passkeys.credentials(), this.browser];
    await linger(this.person);
    await (await processesOf(this.person)).kill();
    await this.#boot();
    this.browser.keepSubscriptionOf(before);
    await this.person.passkeys.add(passkeys);
    await this.#permit();
  }

  /** Waits for a notification, reads its words, taps it, and acts. */
  async answer(update: Update, what: string, act: Act): Promise<void> {
    await softly(`${this.name} is told "${update.words}"`, async () => {
      await this.isPushed(update.push);
      const waiting = this.#pushes(this.#delivered);
      this.#delivered = this.#world.stub.requests.length;
      await this.#wake();
      await this.#setWorkerClock();
      for (const { bytes } of waiting) await this.browser.deliverBytes(bytes);
      // Chromium closes a notification after 25 seconds, so the last check alone would not show a wrong one.
      const seen = new Set<string>();
      const look = async () => {
        for (const words of await this.#notifications()) seen.add(words);
        return [...seen];
      };
      await expect.poll(look).toContain(update.words);
      await this.#dismissAllBut(update.words);
      await this.browser.click(update.button);
    });
    await this.use(what, act);
  }

  /** Waits until the push service has this for the phone, which stays locked. */
  async isPushed(about: string): Promise<void> {
    const waiting = () => this.#pushes(this.#delivered).map((it) => it.about);
    await expect
      .poll(waiting, { message: `pushes for ${this.name}`, intervals: [100] })
      .toContain(about);
  }

  /** What all pushes to this phone were about. */
  get pushed(): string[] {
    return this.#pushes(0).map((it) => it.about);
  }

  #pushes(from: number) {
    const { subscription } = this.browser;
    return this.#world.stub.requests
      .slice(from)
      .filter(({ endpoint, status }) => endpoint === subscription?.endpoint && status === 201)
      .map(({ body }) => {
        const bytes = (body.length > 0 && subscription?.decrypt(body)) || new Uint8Array();
        const push = decodePush(bytes);
        const about = push?.call?.state ?? push?.subject?.is ?? push?.message.text ?? UNREADABLE;
        return { bytes, about };
      });
  }

  get #worker() {
    const worker = this.person.page.context().serviceWorkers().at(-1);
    if (worker === undefined) throw new Error(`${this.name}'s browser has no service worker`);
    return worker;
  }

  /** No script runs before that of a worker, and the browser may have started a new one. */
  async #setWorkerClock(): Promise<void> {
    const behindMs = Date.now() - (await this.#worker.evaluate(() => Date.now()));
    await this.#worker.evaluate(shiftClock, Math.round(behindMs / DAY_MS) * DAY_MS);
  }

  #notifications(): Promise<string[]> {
    return this.#worker.evaluate(async () => {
      const { registration } = globalThis as unknown as { registration: ServiceWorkerRegistration };
      const all = await navigator.locks.request('rockpool-notifications', () =>
        registration.getNotifications(),
      );
      return all.map(({ title, body }) => `${title} | ${body}`);
    });
  }

  #dismissAllBut(words: string): Promise<void> {
    return this.#worker.evaluate(async (kept) => {
      const { registration } = globalThis as unknown as { registration: ServiceWorkerRegistration };
      for (const it of await registration.getNotifications())
        if (`${it.title} | ${it.body}` !== kept) it.close();
    }, words);
  }

  /** No phone keeps a page for a night. */
  async sleepFor(ms: number): Promise<void> {
    await this.#wake();
    await this.person.open(AWAY);
    await this.person.page.context().addInitScript(shiftClock, ms);
  }

  /** The same page stands for the successor, because a copy of a passkey would lack its PRF. */
  async replace(): Promise<void> {
    await this.sleepFor(0);
    const { page } = this.person;
    const session = await page.context().newCDPSession(page);
    const all = { origin: this.#world.origin, storageTypes: 'all' };
    await session.send('Storage.clearDataForOrigin', all);
    await page.context().clearPermissions();
    this.browser.subscription = undefined;
  }

  async close(): Promise<void> {
    await this.#wake();
    await this.person.leave();
  }

  async #show(what: string, act: Act): Promise<void> {
    await this.#wake();
    const { person } = this;
    if (person.page.url() === AWAY) await person.open(this.#world.origin);
    else await setVisibility(person, 'visible');
    await visit(person, what, () => act(person));
  }

  async #lock(): Promise<void> {
    const [processes] = await Promise.all([
      processesOf(this.person),
      linger(this.person, LINGER_MS / 2),
    ]);
    await Promise.all([setVisibility(this.person, 'hidden'), setTimeout(LINGER_MS / 2)]);
    const { promise, resolve } = Promise.withResolvers<void>();
    const stopped = processes.whileStopped(() => promise);
    this.#resume = () => {
      resolve();
      return stopped;
    };
  }

  async #wake(): Promise<void> {
    await this.#resume?.();
    this.#resume = undefined;
  }
}
