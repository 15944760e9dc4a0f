import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { PHONE, touchFaults } from '../kit/browser/touch-checks.ts';
import { showsPool } from '../kit/browser/web-app.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { expect } from '../kit/waiting.ts';

const CALM_PHONE = {
  ...PHONE,
  reducedMotion: 'reduce' as const,
  permissions: ['clipboard-read', 'clipboard-write'],
};

journey.use({ usesHeadlessShell: false });

journey(
  'an invite leads out of a web view and into the app, and one step offers notifications',
  tags({ tier: 'ci', features: ['ways-in'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada', { reducedMotion: 'reduce' });
    const link = await test.step('a founder is asked once there is an invite', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink(), 'Ada');
      await ada.button('Join with a link').waitFor();
      await looksRight(ada, 'no-pools');
      const name = ada.page.getByRole('textbox', { name: 'Pool name' });
      await name.fill('   ');
      await expect(name, 'blanks are no name').toHaveValue('');
      await ada.createPool('Harbour');
      await expect(offer(ada)).toHaveCount(0);
      const made = await ada.invite();
      await ada.button('Turn on notifications').waitFor();
      return made;
    });
    await inWebViews(test, link);
    const app = await onIphone(test, link);
    await test.step('a member pastes an invite inside a wrapped message', async () => {
      await ada.createPool('Dunes');
      const second = await ada.invite();
      await app.press('All pools');
      await app.press('New pool');
      await app.press('Join with a link');
      await paste(app, second.replace(test.cluster.origin, 'https://other.example'));
      await app.page.getByText('This invite is for the Rockpool at other.example').waitFor();
      await looksRight(app, 'other-server');
      await paste(app, `Come along:\n${second.replace(/.{60}/g, '$&\n')}.\nSee you, Ada`);
      await app.press('Join pool');
      await showsPool(app, 'Dunes');
    });
    await withoutInstalling(test, ada);
    await withoutPasskeys(test, ada);
    await test.step('no page has sent the invite to a server', async () => {
      const secret = new URL(link).hash.slice(1);
      for (const sent of Object.values(test.sentTraffic())) assert.ok(!sent.includes(secret));
    });
  },
);

async function inWebViews(test: ClusterTest, link: string): Promise<void> {
  await test.step('a web view of iOS refuses passkeys at once, and shows the way out', async () => {
    const view = await iphone(test, 'web view', 'tab');
    await view.page.addInitScript(() => {
      PublicKeyCredential.isUserVerifyingPlatformAuthenticatorAvailable = async () => false;
      navigator.credentials.create = () => Promise.reject(new DOMException('', 'NotAllowedError'));
    });
    await view.open(link);
    await view.submitName();
    await expect(wayOut(view)).toHaveAttribute('href', `x-safari-${link}`);
    await expect(view.button('Join in the app')).toHaveCount(0);
    assert.equal(await copy(view), link);
    await looksRight(view, 'web-view');
    await view.leave();
  });
  await test.step('one of Android lacks passkeys and refuses to copy', async () => {
    const userAgent = 'Mozilla/5.0 (Linux; Android 14; wv) Chrome/140.0.0.0 Mobile';
    const view = await test.person('android view', { ...CALM_PHONE, userAgent });
    await view.page.addInitScript(() => {
      Reflect.deleteProperty(window, 'PublicKeyCredential');
      navigator.clipboard.writeText = () => Promise.reject(new DOMException('', 'NotAllowedError'));
    });
    await view.open(link);
    const intent = `${link.replace('http:', 'intent:')}#Intent;scheme=http;end`;
    await expect(wayOut(view)).toHaveAttribute('href', intent);
    await view.press('Copy the link');
    await expect(view.page.locator('.carry-link').getByRole('textbox')).toHaveValue(link);
    await view.button('Join with a paper key').waitFor();
    await looksRight(view, 'android-view');
    await view.leave();
  });
}

async function onIphone(test: ClusterTest, link: string): Promise<Person> {
  const [safari, app] = [await iphone(test, 'safari', 'tab'), await iphone(test, 'app', 'app')];
  await test.step('the clipboard carries the invite from Safari into the app', async () => {
    await safari.open(link);
    await safari.button('Join in the app').waitFor();
    await looksRight(safari, 'safari');
    await safari.press('Join in the app');
    const copied = await copy(safari);
    await looksRight(safari, 'into-app');
    await safari.leave();
    await app.open(test.cluster.origin);
    await app.page.evaluate((text) => navigator.clipboard.writeText(text), copied);
    await app.press('Join with a link');
    await app.button('Paste').waitFor();
    await looksRight(app, 'paste');
    await app.press('Paste');
    await app.submitName();
    await showsPool(app, 'Harbour');
  });
  await test.step('the conversation offers notifications, once', async () => {
    await expect(offer(app).getByRole('button')).toHaveText(['', 'Turn on notifications']);
    await app.press('No notifications for now');
    await app.reload();
    await showsPool(app, 'Harbour');
    await expect(offer(app)).toHaveCount(0);
  });
  return app;
}

async function withoutInstalling(test: ClusterTest, ada: Person): Promise<void> {
  await test.step('whoever goes on in Safari is offered the app', async () => {
    const safari = await iphone(test, 'stays in safari', 'tab');
    await safari.joinAsNewcomer(await ada.invite());
    await offer(safari).getByText('only the installed app').waitFor();
    await safari.press('Install');
    await safari.page.getByText('Add to Home Screen').waitFor();
    await safari.press('Close');
    await expect(offer(safari)).toHaveCount(0);
    await safari.leave();
  });
  await test.step('on Android, the list offers the app, once', async () => {
    const android = await test.person('android', CALM_PHONE);
    await android.page.context().grantPermissions(['notifications']);
    await android.joinAsNewcomer(await ada.invite());
    // A private window makes no such offer by itself.
    await android.page.evaluate(() => {
      const prompt = async () => {
        document.body.dataset['prompted'] = 'yes';
        return { outcome: 'accepted' };
      };
      dispatchEvent(Object.assign(new Event('beforeinstallprompt'), { prompt }));
    });
    await android.button('Turn on notifications').waitFor();
    await looksRight(android, 'offer');
    assert.deepEqual(await touchFaults(android.page), []);
    await android.press('Turn on notifications');
    await expect(offer(android)).toHaveCount(0);
    await android.press('All pools');
    await offer(android).getByText('As an app').waitFor();
    await android.press('Install');
    await android.page.locator('body[data-prompted]').waitFor();
    await expect(offer(android)).toHaveCount(0);
  });
}

async function withoutPasskeys(test: ClusterTest, ada: Person): Promise<void> {
  const open = async (name: string, address: string) => {
    const phone = await test.person(name, CALM_PHONE);
    await phone.page.addInitScript(() => {
      navigator.credentials.create = () => Promise.reject(new DOMException('', 'NotAllowedError'));
    });
    await phone.open(address);
    return phone;
  };
  const readCode = async (phone: Person) => {
    await phone.press('Show the code');
    const code = (await phone.page.locator('.step .paper-code').textContent()) ?? '';
    await looksRight(phone, 'paper-key');
    await phone.press('I have it on paper');
    return code;
  };
  const type = ({ page }: Person, code: string) =>
    page.getByRole('textbox', { name: 'Paper key' }).fill(code);
  const first = await open('no passkeys', await ada.invite());
  const code = await test.step('a phone that makes no passkey joins with a paper key', async () => {
    await first.submitName();
    await first.button('Join with a paper key').waitFor();
    await looksRight(first, 'no-passkey');
    const name = first.page.getByRole('textbox', { name: 'Your name' });
    for (const refused of [' ', 'long '.repeat(40)]) {
      await name.fill(refused);
      await first.press('Join with a paper key');
      await expect(name, 'the name is checked before a code is shown').toBeFocused();
    }
    await name.fill('Mia');
    await first.press('Join with a paper key');
    await first.press('Show the code');
    const written = await first.page.locator('.step .paper-code').textContent();
    await first.press('Back');
    await first.press('Join with a paper key');
    const shown = await readCode(first);
    assert.equal(shown, written, 'going back keeps the code');
    await showsPool(first, 'Dunes');
    return shown;
  });
  await test.step('that paper signs in elsewhere, and shuts out whoever found it', async () => {
    const finder = await open('who found the paper', test.cluster.origin);
    await finder.page.addInitScript(() => Reflect.deleteProperty(window, 'PublicKeyCredential'));
    await finder.reload();
    await finder.press('Use a paper key');
    await type(finder, code);
    await finder.press('Continue without one');
    await first.press('It was not me');
    await first.press('Go on');
    await readCode(first);
    await type(first, code);
    await looksRight(first, 'confirm-with-paper');
    await first.page.getByRole('textbox', { name: 'Paper key' }).press('Enter');
    await finder.page.getByText('This device was signed out of your account.').waitFor();
    await expect(first.button('It was not me')).toHaveCount(0);
  });
}

/** Each has a storage of its own, as on iOS. Only the app has notifications. */
async function iphone(test: ClusterTest, name: string, kind: 'tab' | 'app'): Promise<Person> {
  const person = await test.person(name, CALM_PHONE);
  await person.page.addInitScript((standalone) => {
    Object.defineProperty(navigator, 'vendor', { value: 'Apple Computer, Inc.' });
    Object.defineProperty(navigator, 'standalone', { value: standalone });
    // Playwright refuses all permissions that it has not granted.
    if (standalone) Object.defineProperty(Notification, 'permission', { value: 'default' });
    else Reflect.deleteProperty(window, 'Notification');
  }, kind === 'app');
  return person;
}

function offer({ page }: Person) {
  return page.getByRole('region', { name: 'Notifications', exact: true });
}

function wayOut({ page }: Person) {
  return page.getByRole('link', { name: 'Open in your browser' });
}

async function copy(person: Person): Promise<string> {
  await person.press('Copy the link');
  await person.page.getByText('Copied.').waitFor();
  return person.page.evaluate(() => navigator.clipboard.readText());
}

async function paste(person: Person, text: string): Promise<void> {
  await person.page.evaluate((it) => navigator.clipboard.writeText(it), text);
  const field = person.page.getByRole('textbox', { name: 'Your invite' });
  await field.clear();
  await field.press('Control+V');
  await person.press('Open the invite');
}

async function looksRight(person: Person, name: string): Promise<void> {
  assert.deepEqual(await accessibilityFaults(person.page), []);
  await keepShot(person, `joining-${name}`);
}
