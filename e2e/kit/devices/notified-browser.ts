// The parts of a browser that a headless one lacks, or that would contact its maker: the question for the permission, the
// subscription to Web Push, the icon's badge, and a click on a notification.
import type { PushServiceStub, TestSubscription } from '@rockpool/protocol/testing';
import type { BrowserContext, Worker } from 'playwright-core';
import { becomes } from '../waiting.ts';

type PushService = Pick<PushServiceStub, 'subscribe' | 'unsubscribe'>;

interface Subscribed {
  readonly endpoint: string;
  readonly vapid: number[];
  readonly p256dh: number[];
  readonly auth: number[];
}

/** What the page's scripts below call. */
interface Bindings {
  askPermission(): Promise<void>;
  changeSubscription(change: 'get' | 'end' | number[]): Promise<Subscribed | null>;
  noteBadge(count: number): Promise<void>;
}

/** The part of a service worker's scope that is used here. */
interface Scope extends EventTarget {
  readonly registration: ServiceWorkerRegistration & { sync: { getTags(): Promise<string[]> } };
  readonly clients: { matchAll(): Promise<unknown[]> };
  readonly NotificationEvent: new (type: string, init: object) => Event;
  readonly PushEvent: new (type: string, init: object) => Event;
}

export class NotifiedBrowser {
  timesAsked = 0;
  /** As pages have set it. */
  badge = 0;
  subscription: TestSubscription | undefined;
  readonly #context: BrowserContext;
  readonly #origin: string;
  #vapid: number[] = [];

  private constructor(context: BrowserContext, origin: string) {
    this.#context = context;
    this.#origin = origin;
  }

  static async attach(context: BrowserContext, origin: string, stub: PushService) {
    const browser = new NotifiedBrowser(context, origin);
    const bindings: Bindings = {
      async askPermission() {
        browser.timesAsked += 1;
        await context.grantPermissions(['notifications'], { origin });
      },
      changeSubscription: async (change) => browser.#change(stub, change),
      async noteBadge(count) {
        browser.badge = count;
      },
    };
    for (const [name, run] of Object.entries(bindings)) await context.exposeFunction(name, run);
    await context.addInitScript(replaceInPage);
    return browser;
  }

  /** For a profile that was opened again. */
  keepSubscriptionOf(before: NotifiedBrowser): void {
    this.subscription = before.subscription;
    this.#vapid = before.#vapid;
  }

  #change(stub: PushService, change: 'get' | 'end' | number[]): Subscribed | null {
    if (change === 'end') {
      stub.unsubscribe(this.subscription?.endpoint ?? '');
      this.subscription = undefined;
    } else if (change !== 'get' && this.subscription === undefined) {
      this.#vapid = change;
      this.subscription = stub.subscribe(Uint8Array.from(change));
    }
    if (this.subscription === undefined) return null;
    const { endpoint, key, auth } = this.subscription;
    return { endpoint, vapid: this.#vapid, p256dh: [...key], auth: [...auth] };
  }

  /** Hands what a push service has got to the service worker, as the browser would after decrypting it. */
  async deliver(data: string): Promise<void> {
    const page = await this.#context.newPage();
    const session = await this.#context.newCDPSession(page);
    const registered = new Promise<string>((resolve) => {
      session.on('ServiceWorker.workerRegistrationUpdated', ({ registrations }) => {
        const found = registrations.find(({ isDeleted }) => !isDeleted);
        if (found !== undefined) resolve(found.registrationId);
      });
    });
    await session.send('ServiceWorker.enable');
    const message = { origin: this.#origin, registrationId: await registered, data };
    await session.send('ServiceWorker.deliverPushMessage', message);
    await page.close();
  }

  /** Like `deliver`, for bytes that are no text, which the browser's developer tools cannot pass. */
  async deliverBytes(data: Uint8Array): Promise<void> {
    await this.#worker.evaluate(
      async (bytes) => {
        const scope = globalThis as unknown as Scope;
        const event = new scope.PushEvent('push', { data: Uint8Array.from(bytes) });
        // Only the browser's own events may be extended.
        await new Promise((waitUntil) => scope.dispatchEvent(Object.assign(event, { waitUntil })));
      },
      [...data],
    );
  }

  /** Waits until the service worker keeps the records of exactly this number of pushes. */
  keepsPushes(count: number): Promise<void> {
    return becomes(() => this.#keptPushes(), count);
  }

  #keptPushes(): Promise<number> {
    return this.#worker.evaluate(async () => {
      const resultOf = <T>(request: IDBRequest<T>) =>
        new Promise<T>((resolve) =>
          request.addEventListener('success', () => resolve(request.result)),
        );
      const database = await resultOf(indexedDB.open('rockpool-notifications'));
      const state = await resultOf(database.transaction('state').objectStore('state').get('state'));
      database.close();
      return state.pushed?.length ?? 0;
    });
  }

  /** Waits until exactly these notifications are shown, each as `TITLE | BODY`. */
  shows(...expected: string[]): Promise<void> {
    const shown = () =>
      this.#worker.evaluate(async () => {
        const { registration } = globalThis as unknown as Scope;
        // As withNotifications of the web client, for the same reason.
        const all = await navigator.locks.request('rockpool-notifications', () =>
          registration.getNotifications(),
        );
        return all.map(({ title, body }) => `${title} | ${body}`).sort();
      });
    return becomes(shown, expected);
  }

  /** Returns a function that reads the badge, as the worker sets it from now on. */
  async watchWorkerBadge(): Promise<() => Promise<unknown>> {
    const noted = await this.#worker.evaluateHandle(() => {
      const counts: unknown[] = [];
      navigator.setAppBadge = async (count) => void counts.push(count);
      return counts;
    });
    return () => noted.evaluate((counts) => counts.at(-1));
  }

  /** Needs an open page: browsers open a window only for a real click. */
  async click(button?: string): Promise<void> {
    await this.#worker.evaluate(async (title) => {
      const scope = globalThis as unknown as Scope;
      const [notification] = await scope.registration.getNotifications();
      const { actions } = notification as unknown as {
        actions: { action: string; title: string }[];
      };
      const action = actions.find((it) => it.title === title)?.action ?? '';
      if (title !== undefined && action === '') throw new Error(`there is no button "${title}"`);
      scope.dispatchEvent(
        new scope.NotificationEvent('notificationclick', { notification, action }),
      );
    }, button);
  }

  /** The worker finds no page from now on, as when a phone has frozen it. */
  hidePages(): Promise<void> {
    return this.#worker.evaluate(() => {
      (globalThis as unknown as Scope).clients.matchAll = async () => [];
    });
  }

  /** The pool that a click on the notification opens. */
  shownPool(): Promise<string> {
    return this.#worker.evaluate(async () => {
      const [shown] = await (globalThis as unknown as Scope).registration.getNotifications();
      return shown?.data.poolId;
    });
  }

  /** What waits for Background Sync. */
  syncTags(): Promise<string[]> {
    return this.#worker.evaluate(() =>
      (globalThis as unknown as Scope).registration.sync.getTags(),
    );
  }

  /** Ends the subscription as a browser does by itself. */
  async expireSubscription(stub: PushServiceStub): Promise<void> {
    this.#change(stub, 'end');
    await this.#worker.evaluate(() => {
      const scope = globalThis as unknown as Scope;
      // Only the browser's own events may be extended.
      scope.dispatchEvent(Object.assign(new Event('pushsubscriptionchange'), { waitUntil() {} }));
    });
  }

  /** Waits until a page has subscribed. */
  async isSubscribed(): Promise<void> {
    await becomes(async () => this.subscription !== undefined, true);
  }

  get #worker(): Worker {
    const worker = this.#context.serviceWorkers().at(-1);
    if (worker === undefined) throw new Error('this browser has no service worker');
    return worker;
  }
}

/** Runs in each page. */
function replaceInPage(): void {
  if (!isSecureContext || !('PushManager' in window)) return;
  const test = window as unknown as Bindings;
  const bufferOf = (bytes: number[]) => Uint8Array.from(bytes).buffer;
  const change = async (how: 'get' | number[]) => {
    const found = await test.changeSubscription(how);
    return (found && {
      endpoint: found.endpoint,
      options: { applicationServerKey: bufferOf(found.vapid) },
      getKey: (name: 'p256dh' | 'auth') => bufferOf(found[name]),
      unsubscribe: () => test.changeSubscription('end'),
    }) as unknown as PushSubscription;
  };
  PushManager.prototype.getSubscription = () => change('get');
  PushManager.prototype.subscribe = (options) =>
    change([...((options?.applicationServerKey ?? []) as Uint8Array)]);
  const requestPermission = Notification.requestPermission.bind(Notification);
  Notification.requestPermission = () => test.askPermission().then(() => requestPermission());
  navigator.setAppBadge = (count = 0) => test.noteBadge(count);
}
