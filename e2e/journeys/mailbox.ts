import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { leafInput } from '@rockpool/protocol';
import { MAILBOX_PATH } from '@rockpool/protocol/mailbox';
import { accessibilityFaults } from '../kit/browser/accessibility.ts';
import { PHONE, touchFaults } from '../kit/browser/touch-checks.ts';
import { unfolded } from '../kit/browser/unfolded.ts';
import { smallPicture } from '../kit/files/picture.ts';
import { type ClusterTest, journey, tags } from '../kit/journey.ts';
import { recordTraffic } from '../kit/mailbox/mailbox-traffic.ts';
import { message, messageSays, whisper } from '../kit/messages/message-actions.ts';
import { readAll } from '../kit/messages/read-all.ts';
import { keepShot } from '../kit/options.ts';
import type { Person } from '../kit/person.ts';
import { changeMember, inviteGroup } from '../kit/pools/membership.ts';
import { canary, searchCanaries } from '../kit/privacy/canary.ts';
import { becomes, expect } from '../kit/waiting.ts';

const POOL_ADDRESS = /[0-9a-f]{64}$/;
const AWAY = 'about:blank';
const MAIL_READS = '**/mailbox/read';
/** A page tells that a message was seen two seconds after it has stored its read marker. */
const SEEN_TOLD_MS = 5_000;
const CALM_PHONE = { ...PHONE, reducedMotion: 'reduce' } as const;
const [POOL, ADA, BEN, CAM] = [canary('Pool'), canary('Ada'), canary('Ben'), canary('Cam')];
const [QUESTION, ANSWER] = [canary('question'), canary('answer')];
const [SECRET, LATER, WELCOME] = [canary('secret'), canary('later'), canary('welcome')];
const [PHOTO, SECRET_PHOTO] = [photo('beach'), photo('cake')];

journey(
  'people whose phones are never open together talk; one is removed, one joins, one changes phones',
  tags({ tier: 'ci', features: ['mailbox', 'backup'] }),
  async ({ onCluster: test }) => {
    const [ada, ben, cam, dan, eve, newPhone] = [
      await test.person('ada', CALM_PHONE),
      await test.person('ben', CALM_PHONE),
      await test.person('cam', CALM_PHONE),
      await test.person('dan', CALM_PHONE),
      await test.person('eve', CALM_PHONE),
      await test.person('new phone', CALM_PHONE),
    ];
    const traffic = await recordTraffic([ada, ben, cam, dan, eve, newPhone]);
    let pool = '';
    let isOn = false;
    /** Each page is closed before the next one opens. */
    const turn = (person: Person, what: string, run: () => Promise<unknown>, opens = true) =>
      test.step(what, async () => {
        if (opens) await person.open(pool);
        await run();
        await keepShot(person, `mailbox-${what.replace(/\W+/g, '-')}`);
        if (isOn) await traffic.isQuiet(person);
        await person.open(AWAY);
      });
    const arrive = (person: Person, what: string, run: () => Promise<unknown>) =>
      turn(person, what, run, false);
    let invite = '';
    const joinAs = async (person: Person, name: string) => {
      await person.joinAsNewcomer(invite);
      await rename(person, name);
    };

    await arrive(ada, 'Ada makes a pool and an invite', async () => {
      await ada.createAccount(await test.cluster.firstAdminLink());
      await expect(kept(ada)).toHaveValue('history');
      await ada.createPool(POOL, { declinesMailbox: true });
      await rename(ada, ADA);
      pool = ada.page.url();
      invite = await inviteGroup(ada, 5);
    });
    await arrive(ben, 'Ben joins', () => joinAs(ben, BEN));
    await arrive(cam, 'Cam joins', () => joinAs(cam, CAM));
    await turn(ada, 'her first message waits, so Ada turns the mailbox on', async () => {
      await ada.say(QUESTION);
      await messageSays(ada, QUESTION, /^Only on this device · waits for/);
      await ada.button('Turn the mailbox on').waitFor();
      await becomes(() => ada.isClosingWarnedOf(), true);
      const onlyHere = /^A message is only on this device/;
      await ada.press('All pools');
      await ada.page.locator('.pool-rail').getByText(onlyHere).waitFor();
      await ada.page.locator('.pool-rail-item', { hasText: POOL }).tap();
      await ada.button('Turn the mailbox on').waitFor();
      const second = ada.page.getByRole('main').getByText(onlyHere);
      await expect(second, 'the conversation shows one note at a time').toHaveCount(0);
      assert.deepEqual(
        [...(await accessibilityFaults(ada.page)), ...(await touchFaults(ada.page))],
        [],
      );
      await ada.press('Turn the mailbox on');
      isOn = true;
      await hasMark(ada, QUESTION, 'left');
      await send(ada, PHOTO, 'Send');
      await becomes(() => ada.isClosingWarnedOf(), false);
    });
    await turn(cam, 'Cam gets the text and the photo', async () => {
      await cam.reads(QUESTION);
      await cam.previews(PHOTO.name);
      await cam.press('Members and files');
      await cam.page.getByText('Messages until delivery').waitFor();
      await cam.press('Close details');
    });
    await turn(ben, 'Ben gets them too, answers, and whispers to Ada', async () => {
      await ben.reads(QUESTION);
      await ben.previews(PHOTO.name);
      await ben.say(ANSWER);
      await messageSays(ben, ANSWER, /^Left in the mailbox for/);
      await ben.add('Whisper to a member');
      await ben.page.getByRole('dialog').getByRole('button', { name: ADA }).click();
      await whisper(ben, SECRET);
      await hasMark(ben, SECRET, 'left');
      await send(ben, SECRET_PHOTO, 'Send whisper');
    });
    const slowMail = Promise.withResolvers<void>();
    await ada.page.route(`**${MAILBOX_PATH}/**`, async (route) => {
      await slowMail.promise;
      await route.fallback();
    });
    await turn(
      ada,
      'Ada sees that all was delivered, reads the whisper, and removes Cam',
      async () => {
        const updating = ada.page.locator('.conversation-head').getByText('Updating…');
        await updating.waitFor();
        slowMail.resolve();
        await messageSays(ada, SECRET, 'Whisper to you');
        await updating.waitFor({ state: 'detached' });
        await ada.previews(SECRET_PHOTO.name);
        await hasMark(ada, QUESTION, 'withAll');
        await hasMark(ada, PHOTO.name, 'withAll');
        await ada.press('Members and files');
        await changeMember(ada, CAM, 'Remove from this pool');
        await ada.press('Close details');
        await ada.say(LATER);
        await messageSays(ada, LATER, `Left in the mailbox for ${BEN}`);
        invite = await ada.invite();
      },
    );
    await turn(cam, 'Cam learns of the removal', async () => {
      await cam.page
        .getByText(/removed you from/)
        .first()
        .waitFor({ state: 'attached' });
    });
    await arrive(dan, 'Dan joins, and finds the conversation', async () => {
      await dan.joinAsNewcomer(invite);
      for (const text of [QUESTION, ANSWER, LATER]) await dan.reads(text);
      await dan.page.getByText(/^Files and any further messages come/).waitFor();
    });
    await arrive(newPhone, 'Ben signs in on a new phone, and removes the old one', async () => {
      await ben.passkeys.copyTo(newPhone.passkeys);
      await newPhone.signIn(test.cluster.origin);
      await newPhone.open(`${pool}?dialog=devices`);
      await newPhone
        .list('Your devices')
        .getByRole('button', { name: /^Remove / })
        .click();
      await newPhone.press('Remove with your passkey');
      await newPhone.list('Your devices').waitFor();
      await newPhone.open(pool);
      await newPhone.press('Members and files');
      await newPhone.page.getByText('Messages until delivery').waitFor();
      await newPhone.press('Pool settings');
      await newPhone.pressAdvanced('Let others see what I have seen');
      await newPhone.page.keyboard.press('Escape');
    });
    await turn(ada, 'Ada comes by, and writes to both', async () => {
      await ada.say(WELCOME);
      await hasMark(ada, WELCOME, 'left');
    });
    await turn(dan, 'Dan has the conversation, but not the whisper', async () => {
      for (const text of [WELCOME, LATER, ANSWER, QUESTION]) await dan.reads(text);
      await expect(dan.page.getByText(SECRET)).toHaveCount(0);
    });
    await turn(newPhone, 'the new phone has it too', async () => {
      for (const text of [QUESTION, ANSWER, LATER, WELCOME]) await newPhone.reads(text);
      await newPhone.previews(PHOTO.name);
      await newPhone.goToEnd();
      await readAll(newPhone);
      await traffic.isQuiet(newPhone, SEEN_TOLD_MS);
    });
    await turn(ada, 'Ada sees who has it', async () => {
      await hasMark(ada, WELCOME, 'seen');
      await message(ada, WELCOME)
        .getByRole('button', { name: `Seen by ${BEN}` })
        .tap();
      await ada.page.getByRole('dialog').getByText('Delivered to').waitFor();
    });
    await turn(ada, 'Ada turns the backup on', async () => {
      invite = await ada.invite();
      await ada.press('Members and files');
      await kept(ada).selectOption('The history');
      await ada.page.getByText(/^It has no files over/).waitFor();
      assert.deepEqual(await accessibilityFaults(ada.page), []);
      await ada.press('Pool settings');
      await unfolded(ada.page.getByText('Repair after a theft'));
      assert.deepEqual(await accessibilityFaults(ada.page), []);
    });
    await test.step('the mailbox has got, stored and logged nothing readable', () =>
      assertNothingReadable(test, traffic.bodies));
    await arrive(eve, 'Eve joins', () => eve.joinAsNewcomer(invite));
    await turn(ada, 'Ada comes by, has the server keep nothing, and takes that back', async () => {
      await ada.press('Members and files');
      await kept(ada).selectOption('Nothing');
      await ada.page
        .getByRole('alert')
        .getByText(/erases the backup.*waits in the mailbox/)
        .waitFor();
      await ada.press('Turn off and delete');
      await ada.button('Turn off and delete').waitFor({ state: 'detached' });
      await traffic.isQuiet(ada);
      await expect(kept(ada)).toHaveValue('nothing');
      await kept(ada).selectOption('The history');
      await ada.page.getByText(/^It has no files over/).waitFor();
    });
    // Ada has filled the mailbox again, so Eve's reads of it get no answer, and her page never gets quiet.
    await eve.page.route(MAIL_READS, () => {});
    isOn = false;
    await turn(eve, 'Eve gets history and photo from the backup', async () => {
      await eve.reads(QUESTION);
      await eve.previews(PHOTO.name);
      await eve.press('Members and files');
      await eve.page.getByText('The history', { exact: true }).scrollIntoViewIfNeeded();
    });
  },
);

function kept({ page }: Person) {
  return page.getByRole('combobox', { name: 'What the server keeps' });
}

/** A picture with random bytes after its end, by which its content can be found. */
function photo(kind: string) {
  const inside = canary('content');
  const secretName = canary(kind);
  const buffer = Buffer.concat([smallPicture(), Buffer.from(inside), randomBytes(60_000)]);
  return {
    name: `${secretName}.png`,
    mimeType: 'image/png',
    buffer,
    canaries: [secretName, inside],
  };
}

async function send(person: Person, file: typeof PHOTO, button: string): Promise<void> {
  const { name, mimeType, buffer } = file;
  // The search for readable content needs the photo's own bytes, which the input of "Attach files" keeps.
  await person.page
    .locator('.composer input[type=file]')
    .first()
    .setInputFiles({ name, mimeType, buffer });
  await person.button(`Remove ${name}`).waitFor();
  await person.press(button);
  await hasMark(person, name, 'left');
}

function hasMark(person: Person, words: string, mark: string): Promise<void> {
  return message(person, words).locator(`[data-mark=${mark}]`).waitFor();
}

async function rename(person: Person, name: string): Promise<void> {
  await person.page.waitForURL(POOL_ADDRESS);
  await person.open(`${person.page.url()}?dialog=profile`);
  await person.page.getByRole('textbox', { name: 'Name', exact: true }).fill(name);
  await person.press('Save');
  await person.page.waitForURL(POOL_ADDRESS);
}

async function assertNothingReadable(test: ClusterTest, bodies: readonly Buffer[]): Promise<void> {
  const { mailbox } = test.cluster;
  const photos = [PHOTO, SECRET_PHOTO];
  const words = [POOL, ADA, BEN, CAM, QUESTION, ANSWER, SECRET, LATER, WELCOME];
  // Each photo is one block, so the hash of that leaf is the root by which devices know the file.
  const hashes = photos
    .flatMap(({ buffer }) => [buffer, leafInput(buffer)])
    .map((bytes) => createHash('sha256').update(bytes).digest());
  const needles = [
    ...words,
    ...photos.flatMap((it) => it.canaries),
    ...hashes,
    ...hashes.map((it) => it.toString('hex')),
  ];
  const contentBytes = PHOTO.buffer.length + SECRET_PHOTO.buffer.length;
  const traffic = Buffer.concat(bodies);
  const places = { 'its traffic': traffic, 'its log': await readFile(mailbox.logPath) };
  const { finds, bytesRead } = await searchCanaries(needles, mailbox.directory, places);
  assert.deepEqual(finds, []);
  assert.ok(
    traffic.length > 2 * contentBytes,
    'the photos were recorded on their way there and back',
  );
  assert.ok(bytesRead - traffic.length > contentBytes, 'the photos were on the disk');
}
