// The web client in German, with a real cluster and the build that people get.
import t from 'tap';
import { openBrowser } from '../kit/browser.ts';
import { RunningCluster } from '../kit/cluster.ts';
import { Person } from '../kit/person.ts';

const cluster = await RunningCluster.start({ nodes: 1 });
const browser = await openBrowser();
t.teardown(async () => {
  await browser.close();
  await cluster.discard();
});

t.test('a German browser gets German from sign-up to the first message', async (t) => {
  const ada = await Person.arrive(browser, 'Ada', { locale: 'de-AT' });
  const { page } = ada;
  await ada.open(await cluster.firstAdminLink());
  await ada.press('Konto erstellen');
  await page.getByLabel('Name des Pools').fill('Hafen');
  await ada.press('Pool erstellen');
  await page.getByPlaceholder('Nachricht an Hafen').fill('Grüß dich');
  await page.keyboard.press('Enter');
  await page.getByRole('list', { name: 'Nachrichten' }).getByText('Grüß dich').waitFor();
  await page.getByText('Heute', { exact: true }).waitFor();
  await page.getByRole('button', { name: /^Meine Geräte/ }).waitFor();
  t.equal(await page.locator('html').getAttribute('lang'), 'de');

  await ada.press('Einstellungen');
  await ada.press('Konto');
  await page.getByRole('dialog').getByText('Chrome auf Linux').first().waitFor();
  await ada.press('Zurück zu den Einstellungen');
  await page.getByLabel('Sprache').selectOption('English');
  await page.getByPlaceholder('Message Hafen').waitFor();
  t.equal(await page.locator('html').getAttribute('lang'), 'en');
  t.same(ada.complaints, []);
});

t.test('a language is chosen before sign-up, and the engine speaks it too', async (t) => {
  const ben = await Person.arrive(browser, 'Ben', { locale: 'fr-FR' });
  await ben.open(`${cluster.origin}/#admin=cut`);
  await ben.page.getByText('This first-admin link is not complete.').waitFor();
  const choice = ben.page.getByLabel('Language');
  const offered = await choice.getByRole('option').allTextContents();
  t.same(offered.slice(0, 2), ['Same as the browser', 'Deutsch']);
  t.equal(await choice.locator('[lang*="-X"]').count(), 0, 'no pseudo-language is offered');
  await choice.selectOption('Deutsch');
  await ben.page.getByText('Dieser Link für das erste Konto ist unvollständig.').waitFor();
});

t.test('a language that cannot be loaded leaves the page in English', async (t) => {
  const cy = await Person.arrive(browser, 'Cy', { locale: 'de-DE', serviceWorkers: 'block' });
  await cy.page.route('**/language-de-*', (route) => route.abort());
  await cy.open(cluster.origin);
  await cy.page.getByText('Passkeys that work here').waitFor();
  t.equal(await cy.page.locator('html').getAttribute('lang'), 'en');
});
