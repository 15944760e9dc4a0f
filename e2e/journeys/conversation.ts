import assert from 'node:assert/strict';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { causesNotice } from '../kit/browser/brief-states.ts';
import { hasFocus } from '../kit/browser/keyboard-checks.ts';
import { PHONE, touchFaults } from '../kit/browser/touch-checks.ts';
import { unfolded } from '../kit/browser/unfolded.ts';
import { choosePool, hasDraft } from '../kit/browser/web-app.ts';
import { smallPicture } from '../kit/files/picture.ts';
import { findHorizontalScrolling } from '../kit/gallery/gallery.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import {
  act,
  message,
  messageSays,
  offeredActions,
  pressLong,
  whisper,
} from '../kit/messages/message-actions.ts';
import type { Person } from '../kit/person.ts';
import { changeMember, inviteGroup } from '../kit/pools/membership.ts';
import { becomes, expect } from '../kit/waiting.ts';

const POOL = 'Tide tables';
const QUESTION = 'Who brings the bucket?';
const LOW_WINDOW = { width: 1100, height: 440 };
/** More than that window shows. */
const MANY = 20;
const CALM = { reducedMotion: 'reduce' } as const;

/** Ada owns the pool, and Cam has a phone. */
type People = Readonly<Record<'ada' | 'ben' | 'cam', Person>>;

journey(
  'replies, edits, reactions, Markdown, tags, whispers, announcements and deleted messages',
  tags({ tier: 'ci', features: ['messages', 'reactions', 'whispers', 'receipts'] }),
  async ({ onCluster: test }) => {
    const ada = await test.person('ada', CALM);
    const ben = await test.person('ben', {
      ...CALM,
      permissions: ['clipboard-read', 'clipboard-write'],
    });
    const cam = await test.person('cam', { ...CALM, ...PHONE });
    await test.step('three people meet', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await ada.createPool(POOL);
      const link = await inviteGroup(ada, 5);
      await Promise.all([ben.joinAsNewcomer(link), cam.joinAsNewcomer(link)]);
      await cam.press('All pools');
      await Promise.all([ada.rename('Ada'), ben.rename('Ben'), cam.rename('Cam')]);
      await choosePool(cam, POOL);
      await ada.isConnectedTo(2);
      await ada.say(QUESTION);
    });
    for (const steps of [answers, texts, whispers, announcements, history]) {
      await steps(test, { ada, ben, cam });
    }
    assert.deepEqual(
      [ada, ben, cam].flatMap(({ complaints }) => complaints),
      [],
    );
  },
);

async function answers(test: ClusterTest, { ada, ben, cam }: People): Promise<void> {
  await test.step('a reply quotes its original, and leads to it', async () => {
    await message(ben, QUESTION).hover();
    await ben.press('Reply');
    await hasFocus(ben.messageField);
    await ben.say('I do');
    await message(ada, 'I do')
      .getByRole('link', { name: `Ada: ${QUESTION}` })
      .click();
    await isAddressed(ada, QUESTION);
  });
  await test.step('an edit keeps the draft, and its versions can be read', async () => {
    await ben.messageField.press('ArrowUp');
    await hasDraft(ben, 'I do');
    await ben.page.keyboard.press('Escape');
    await hasDraft(ben, '');
    await ben.messageField.fill('half a thought');
    await act(ben, 'I do', 'Edit');
    await ben.page.keyboard.type(', and boots\n');
    await hasDraft(ben, 'half a thought');
    await message(ada, 'I do, and boots').getByRole('button', { name: 'edited' }).click();
    const versions = ada.list('Versions').locator('.entry-text');
    await becomes(() => versions.allTextContents(), ['I do', 'I do, and boots']);
    await ada.page
      .getByRole('dialog')
      .getByText(/Browser$/)
      .waitFor();
    await ada.press('Close');
    const offered = await offeredActions(cam, 'I do');
    assert.deepEqual(
      offered.filter((it) => /Edit|Delete|Pin|important/.test(it)),
      [],
    );
  });
  await test.step('people react, by a long press too; a word is no reaction', async () => {
    const left = await pressLong(cam, QUESTION);
    await cam.page.goBack();
    await left.waitFor({ state: 'detached' });
    await choosePool(cam, POOL);
    const sheet = await pressLong(cam, QUESTION);
    assert.deepEqual(await touchFaults(cam.page), []);
    await sheet.getByRole('button', { name: '👍' }).tap();
    await ben.press('👍 1: Cam');
    await ada.page.getByRole('button', { name: /^👍 2: (Ben and Cam|Cam and Ben)$/ }).waitFor();
    await cam.page.getByRole('button', { name: /^👍 2/, pressed: true }).tap();
    await ada.button('👍 1: Ben').waitFor();
    await act(ada, 'I do', 'React');
    const field = ada.page.getByRole('textbox', { name: 'Another emoji' });
    await field.fill('<b>no</b>');
    await field.press('Enter');
    await ada.page.getByText('A reaction is exactly one emoji.').waitFor();
    await field.fill('🦀');
    await field.press('Enter');
    await cam.button('🦀 1: Ada').waitFor();
  });
}

async function texts(test: ClusterTest, { ada, ben, cam }: People): Promise<void> {
  await test.step('Markdown is shown, and everything else stays text', async () => {
    const plain = '2*3*4 <img src=x> [a](javascript:alert(1)) file:///etc שלום';
    const text = `**Bring** \`rope\`\n- one\n- two\n${plain} https://example.org/a`;
    await ada.say(text);
    const shown = message(ben, 'Bring rope').locator('.entry-text');
    await shown.getByText(plain).waitFor();
    const elements = await shown
      .locator(':not(span, .entry-stamp *)')
      .evaluateAll((all) => all.map((it) => it.getAttribute('href') ?? it.localName));
    assert.deepEqual(elements, ['strong', 'code', 'ul', 'li', 'li', 'https://example.org/a']);
    assert.equal(await copy(ben, 'Bring rope', 'text'), text);
    await ada.say(`${'> '.repeat(200)}deep`);
    await message(cam, 'deep').waitFor();
    await expect(message(cam, 'deep').locator('blockquote')).toHaveCount(4);
    assert.deepEqual(await cam.page.evaluate(findHorizontalScrolling), []);
  });
  await test.step('a very long text is folded, and an invisible one is not sent', async () => {
    await ada.say(`${'wave '.repeat(900)}ebb`);
    await messageSays(ben, 'wave', /wave\s…/);
    await ben.press('Show all');
    await messageSays(ben, 'wave', /ebb/);
    await ben.button('To the end').waitFor();
    await ben.press('Show less');
    await ben.messageField.fill('\u200b');
    await expect(ben.button('Send')).toBeDisabled();
    await ben.messageField.clear();
  });
  await test.step('a tag is chosen by keyboard, and stands out for that person only', async () => {
    await ada.messageField.pressSequentially('drive, @');
    await ada.page.getByRole('option', { name: /^all/ }).waitFor();
    await ada.page.keyboard.type('b\nplease\n');
    await messageSays(ben, 'drive, @Ben please', 'You are tagged.');
    await message(cam, 'drive').locator('.message-tag').waitFor();
    await expect(message(cam, 'drive')).not.toHaveAttribute('data-look');
  });
}

async function whispers(test: ClusterTest, { ada, ben, cam }: People): Promise<void> {
  await test.step('a whisper stays one over a reload, and reaches one member', async () => {
    await ben.messageField.fill('a secret');
    await ben.add('Whisper to a member');
    await ben.page.getByRole('dialog').getByRole('button', { name: 'Ada' }).click();
    await ben.page.keyboard.type(' cake');
    await ben.page.keyboard.press('Escape');
    await ben.reload();
    await ben.page.getByText('Only Ada can read this').waitFor();
    await hasDraft(ben, 'a secret cake');
    await ben.page
      .locator('.composer input[type=file]')
      .first()
      .setInputFiles({
        name: 'secret.png',
        mimeType: 'image/png',
        buffer: Buffer.from(smallPicture()),
      });
    await ben.page.evaluate(dragFile, 'dragenter');
    await ben.page.getByText('Drop to whisper to Ada').waitFor();
    await ben.page.evaluate(dragFile, 'dragleave');
    await ben.press('Send whisper');
    await messageSays(ada, 'a secret cake', 'Whisper to you');
    await ada.previews('secret.png');
    await ada.page.getByRole('navigation').getByText('Ben whispers: a secret cake').waitFor();
    await ben.page.getByRole('navigation').getByText('You whisper to Ada: a secret cake').waitFor();
    await messageSays(ada, 'secret.png', 'Whisper to you');
    await messageSays(ben, 'secret.png', 'Whisper to Ada');
    const offered = await offeredActions(ada, 'a secret cake');
    assert.deepEqual(offered, [
      'Reply',
      'Copy text',
      'Forward',
      'Select',
      'Chat privately',
      'Save',
      'Copy the picture',
      'Details',
      'Keep on this device',
      'Delete from this device',
    ]);
  });
  await test.step('what follows an unanswered whisper goes to everybody only after a question', async () => {
    await ada.page.getByText('This goes to everybody.').waitFor();
    await ada.messageField.fill('a secret answer');
    await ada.messageField.press('Enter');
    await ada.page.getByRole('dialog', { name: 'Send this to everybody?' }).waitFor();
    assert.deepEqual(await accessibilityFaults(ada.page), []);
    await ada.page.keyboard.press('Enter');
    await ada.page.getByText('Only Ben can read this').waitFor();
    await hasDraft(ada, 'a secret answer');
    await ada.press('Stop whispering');
  });
  await test.step('the reply to a whisper is a whisper', async () => {
    await act(ada, 'a secret cake', 'Reply');
    await whisper(ada, 'secret candles');
    await messageSays(ben, 'secret candles', 'Whisper to you');
    await ben.messageField.pressSequentially('secret');
    await ben.messageField.press('ControlOrMeta+a');
    await ben.messageField.press('Delete');
    await Promise.all([ada.press('Stop whispering'), ben.press('Stop whispering')]);
    await ben.messageField.press('ControlOrMeta+z');
    await expect(ben.messageField, 'Undo brings no whisper back').toHaveValue('');
    await ben.say('for all');
    await cam.reads('for all');
    assert.doesNotMatch(await cam.page.content(), /secret/);
  });
}

async function announcements(test: ClusterTest, { ada, ben, cam }: People): Promise<void> {
  const notice = 'The harbour is closed';
  await test.step('where only owners write, a member whispers to an owner', async () => {
    await changeMember(ada, 'Ben', 'Make an owner');
    await ada.press('Pool settings');
    await (await unfolded(ada.page.getByLabel('Who makes a message important'))).selectOption('2');
    await cam.messageField.focus();
    await ada.page.getByLabel('Who may write').selectOption('owners');
    await hasFocus(cam.page.getByText('Only owners write in this pool.'));
    await ada.press('Close');
    await expect(cam.messageField).toHaveCount(0);
    await cam.press('Whisper to an owner');
    await cam.page.getByRole('dialog').getByRole('button', { name: 'Ada' }).tap();
    await whisper(cam, 'may I ask?');
    await messageSays(ada, 'may I ask?', 'Whisper to you');
  });
  await test.step('two owners make a message important, and see who has seen it', async () => {
    await ada.say(notice);
    await act(ada, notice, 'Pin');
    await act(ada, notice, 'Mark as important');
    await messageSays(cam, notice, '1 more owner must confirm it. Not yet confirmed by Ben.');
    await message(ben, notice).getByRole('button', { name: 'Confirm as important' }).click();
    await cam.press('I have seen this');
    await messageSays(ada, notice, 'Seen by Cam · Not marked as seen by Ben');
    await cam.button('I have seen this').waitFor({ state: 'detached' });
    await messageSays(cam, notice, 'Pinned');
    assert.deepEqual(await touchFaults(cam.page), []);
    assert.deepEqual(await accessibilityFaults(ada.page), []);
  });
  await test.step('a message is shown as seen by those who share that', async () => {
    await ben.press('Pool settings');
    await ben.pressAdvanced('Let others see what I have seen');
    await ben.press('Close');
    await ada.say('until Monday');
    await messageSays(ada, 'until Monday', /^Seen by Ben$/);
  });
}

async function history(test: ClusterTest, { ada, ben, cam }: People): Promise<void> {
  await test.step('a deleted message ends its edit, and counts the devices that keep it', async () => {
    await cam.leave();
    await ben.say('a mistake');
    await act(ada, 'a mistake', 'Reply');
    await ada.say('really?');
    await act(ben, 'a mistake', 'Edit');
    await act(ada, 'a mistake', 'Delete');
    await ada.press('Delete for everybody');
    await ada.list('Messages').getByText('not yet deleted on 1 device').waitFor();
    await ben.reads('Ada deleted your message');
    await messageSays(ben, 'really?', 'A deleted message');
    await hasDraft(ben, '');
    assert.doesNotMatch(await ben.page.content(), /a mistake/);
  });
  const link = await copy(ben, 'really?', 'link');
  await test.step('a pool opens at its first unread message', async () => {
    await choosePool(ben, 'My devices');
    await ben.page.setViewportSize(LOW_WINDOW);
    await ada.messageField.focus();
    for (let number = 1; number <= MANY; number += 1) {
      await ada.page.keyboard.insertText(`note ${number}.`);
      await ada.page.keyboard.press('Enter');
    }
    await ben.page.getByRole('navigation').getByText(`note ${MANY}.`).waitFor();
    await choosePool(ben, POOL);
    const first = ben.list('Messages').locator('> li', { hasText: 'New messages' });
    await first.getByText('note 1.').waitFor();
    await ben.page.getByRole('button', { name: /^\d+ new messages$/ }).waitFor();
  });
  await test.step('a link leads to an old message, or says that there is none', async () => {
    await ben.open('about:blank');
    await ben.open(link);
    await isAddressed(ben, 'really?');
    await ben.open(link.replace(/\d+$/, '9999'));
    await ben.page.getByText('This message is not on this device.').waitFor();
  });
}

/** Runs in the page. */
function dragFile(type: string): void {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File(['x'], 'notes.txt'));
  window.dispatchEvent(new DragEvent(type, { dataTransfer }));
}

async function isAddressed(person: Person, words: string): Promise<void> {
  await message(person, words).and(person.page.locator('[aria-current=location] > *')).waitFor();
}

async function copy(person: Person, words: string, what: 'text' | 'link'): Promise<string> {
  const action = what === 'text' ? 'Copy text' : 'Copy link for members';
  await causesNotice(person, `The ${what} is copied`, () => act(person, words, action));
  return person.page.evaluate(() => navigator.clipboard.readText());
}
