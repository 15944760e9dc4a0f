import assert from 'node:assert/strict';
import { choosePool } from '../kit/browser/web-app.ts';
import { type BrowserTest, journey, tags } from '../kit/journey.ts';
import { act, message } from '../kit/messages/message-actions.ts';
import { isAtMessage } from '../kit/messages/search-steps.ts';
import type { Person } from '../kit/person.ts';
import { changeMember } from '../kit/pools/membership.ts';
import { expect } from '../kit/waiting.ts';

const NAME = 'ليلى';
/** More than the search shows at first. */
const NOTES = 55;

journey(
  'results in long messages, older results, and people who have left',
  tags({ tier: 'nightly' }),
  async ({ onCluster: test }) => {
    const [ada, layla] = [await test.person('ada'), await test.person('layla')];
    const dialog = ada.page.getByRole('dialog');
    await ada.createAccount(await test.cluster.firstAdminLink());
    await ada.createPool('Harbour');
    await layla.joinAsNewcomer(await ada.invite());
    await layla.rename(NAME);
    await ada.isConnectedTo(1);
    await historyStep(test, ada, layla);
    await test.step('a long message shows the found word, or else its start', async () => {
      const lines = Array.from({ length: 150 }, (_, at) => `line ${at}`);
      await layla.say(['anchor', ...lines, 'barnacle'].join('\n'));
      await message(ada, 'anchor').waitFor();
      await openResult(ada, 'barnacle');
      await showsWord(ada, 'barnacle');
      for (let at = 0; at < NOTES; at++) await ada.say(`note ${at}.`);
      await openResult(ada, 'barnacle');
      await showsWord(ada, 'barnacle');
      const address = ada.page.url();
      await ada.open('about:blank');
      await ada.open(address);
      await showsWord(ada, 'anchor');
    });
    await test.step('Back returns to the older results', async () => {
      await search(ada, 'note');
      await ada.press('Show older results');
      const oldest = ada.list('Results').getByRole('link', { name: 'note 0.' });
      await oldest.click();
      await isAtMessage(ada, 'note 0.');
      await ada.page.goBack();
      await oldest.waitFor();
      await ada.press('Close');
    });
    await test.step('a deleted message leaves the results as it leaves the conversation', async () => {
      await layla.say('a slip');
      await search(ada, 'slip');
      await ada.list('Results').waitFor();
      await act(layla, 'a slip', 'Delete');
      await layla.press('Delete for everybody');
      await ada.page
        .locator('.pool-rail-newest', { hasText: 'slip' })
        .waitFor({ state: 'detached' });
      await expect(ada.list('Results')).toHaveCount(0);
      await ada.press('Close');
    });
    await test.step('the filter offers a person who has left', async () => {
      await changeMember(ada, `\u2068${NAME}\u2069`, 'Remove from this pool');
      await ada.list('Members').getByText(NAME).waitFor({ state: 'detached' });
      await search(ada, '');
      await ada.press('Filter by person, files and date');
      await dialog.getByRole('combobox', { name: 'Written by' }).selectOption({ label: NAME });
      await ada.list('Results').getByRole('link', { name: 'anchor' }).waitFor();
    });
    assert.deepEqual(ada.complaints, []);
  },
);

async function historyStep(test: BrowserTest, ada: Person, layla: Person): Promise<void> {
  await test.step('the history of files isolates a name, and forgets a deleted file', async () => {
    await layla.drop('tides.txt', 'text/plain', new TextEncoder().encode('low water'));
    await choosePool(ada, 'My devices');
    const history = ada.list('Sent and received');
    await history.getByText(/From \u2068+ليلى\u2069/).waitFor();
    await act(layla, 'tides.txt', 'Delete for everybody');
    await layla.press('Delete for everybody');
    await history.waitFor({ state: 'detached' });
    await choosePool(ada, 'Harbour');
  });
}

async function search(person: Person, words: string): Promise<void> {
  await person.press('Search this pool');
  await person.page.getByRole('searchbox').fill(words);
}

async function openResult(person: Person, word: string): Promise<void> {
  await search(person, word);
  await person.list('Results').getByRole('link', { name: word }).click();
  await isAtMessage(person, word);
}

/** Waits until the word is visible in the opened message, and is still visible after the list has stopped scrolling. */
async function showsWord({ page }: Person, word: string): Promise<void> {
  const text = page.locator('[aria-current=location] .entry-lines').filter({ hasText: word });
  const state = await text.evaluateHandle((lines, word) => {
    const node = [...lines.childNodes].find((it) => it.textContent?.includes(word)) ?? lines;
    const range = new Range();
    range.setStart(node, node.textContent?.indexOf(word) ?? 0);
    range.setEnd(node, range.startOffset + word.length);
    return { range, list: lines.closest('.entry-list') ?? lines, frames: 0 };
  }, word);
  await page.waitForFunction((it) => {
    const [inner, outer] = [it.range.getBoundingClientRect(), it.list.getBoundingClientRect()];
    it.frames = inner.top >= outer.top && inner.bottom <= outer.bottom ? it.frames + 1 : 0;
    return it.frames > 30;
  }, state);
}
