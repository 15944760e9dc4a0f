import type { Entry } from '@rockpool/client-core';
import t from 'tap';
import { Drafts } from '../src/shell/composer/draft.ts';

/** A storage with room for `charactersMax` in each text. */
function storageOf(charactersMax = 100) {
  const rows = new Map<string, string>();
  return {
    rows,
    keys: () => rows.keys(),
    getItem: (key: string) => rows.get(key) ?? null,
    removeItem: (key: string) => void rows.delete(key),
    setItem(key: string, value: string) {
      if (value.length > charactersMax) throw new DOMException('full', 'QuotaExceededError');
      rows.set(key, value);
    },
  };
}

const ignore = () => {};
const file = new File(['x'], 'notes.txt');

t.test('a text outlasts the page, for its account and pool only, until it is sent', async (t) => {
  const storage = storageOf();
  new Drafts(storage).of('ada', 'zoo', ignore).write('  half a thought');
  const reloaded = new Drafts(storage);
  t.equal(reloaded.hasUnsavedContent, false);
  t.equal(reloaded.of('ada', 'zoo', ignore).text, '  half a thought');
  t.equal(reloaded.of('ada', 'club', ignore).text, '');
  t.equal(reloaded.of('ben', 'zoo', ignore).text, '');
  reloaded.of('ada', 'zoo', ignore).clear();
  t.equal(storage.rows.size, 0);
});

t.test('attached files need the page until they are sent or removed', async (t) => {
  const drafts = new Drafts(storageOf());
  const draft = () => drafts.of('ada', 'zoo', ignore);
  draft().attach({ files: [file], folders: [] });
  draft().attach({ files: [file], folders: [] });
  t.match(draft(), { files: [file], folders: [] });
  t.equal(draft().files.length, 1, 'the same file counts once');
  t.equal(drafts.hasUnsavedContent, true);
  draft().detach(file);
  t.equal(drafts.hasUnsavedContent, false);
  draft().write('long');
  draft().attachText();
  t.match(draft(), { text: '', files: [{ name: 'message.txt', size: 4 }] });
  draft().clear();
  t.equal(drafts.hasUnsavedContent, false);
});

t.test('a text that is too long for the storage needs the page', async (t) => {
  const storage = storageOf(5);
  const drafts = new Drafts(storage);
  const draft = () => drafts.of('ada', 'zoo', ignore);
  draft().write('short');
  draft().write('too long');
  t.equal(draft().text, 'too long');
  t.equal(drafts.hasUnsavedContent, true);
  t.equal(storage.rows.size, 0, 'no older text is left');
  draft().write('short');
  t.equal(draft().text, 'short');
  t.equal(drafts.hasUnsavedContent, false);
});

t.test('a whisper’s draft is never shared, and stays a whisper after a reload', async (t) => {
  const storage = storageOf();
  const drafts = new Drafts(storage);
  const shared: boolean[] = [];
  const draft = () => drafts.of('ada', 'zoo', (isShared) => shared.push(isShared));
  draft().write('to all');
  draft().to('ben').open();
  draft().write('secret');
  draft().reply('first');
  draft().attach({ files: [file], folders: [] });
  t.same(shared, [true, false, false, false, false]);
  const reloaded = new Drafts(storage).of('ada', 'zoo', ignore);
  t.match(reloaded, { whisperTo: 'ben', text: 'secret', replyTo: 'first' });
  draft().to(undefined).open();
  const { whisperTo, text, replyTo, files } = draft();
  t.strictSame([whisperTo, text, replyTo, files], [undefined, 'to all', undefined, []]);
  t.equal(draft().to('cam').text, '');
});

const message = (timeMs: number, text: string, userId?: string) =>
  ({ kind: 'text', mine: true, timeMs, text, ...(userId && { whisperTo: { userId } }) }) as Entry;

t.test('a draft that a killed browser has kept goes if it was sent, and only then', async (t) => {
  const afterKill = (typed: string, to: string | undefined, ...later: Entry[]) => {
    const [storage, entries] = [storageOf(), [message(1, 'at six')]];
    new Drafts(storage, () => entries).of('ada', 'zoo', ignore).to(to).write(typed);
    const next = new Drafts(storage, () => [...entries, ...later]);
    next.dropSent('ada', ignore);
    return next.of('ada', 'zoo', ignore).to(to).text;
  };
  t.equal(afterKill('sorry, at fi', undefined, message(2, 'sorry, at five')), '');
  t.equal(afterKill('secret', 'ben', message(2, 'secret', 'ben')), '');
  t.equal(afterKill('secret', 'ben', message(2, 'secret', 'cam')), 'secret');
  t.equal(afterKill('at six', undefined), 'at six', 'it repeats an earlier message');
  t.equal(afterKill('at five', undefined, message(2, 'a forwarded text')), 'at five');
  t.equal(afterKill('I am in', undefined, message(2, 'Training is at the same place')), 'I am in');
});

t.test('a text is in the storage at every moment while it changes', async (t) => {
  const storage = storageOf();
  const draft = () => new Drafts(storage).of('ada', 'zoo', ignore);
  draft().write('half');
  const removals = t.capture(storage, 'removeItem');
  draft().write('half a thought');
  t.same(removals.args(), []);
});

t.test('an edit covers the draft, and outlasts the page', async (t) => {
  const storage = storageOf();
  const draft = () => new Drafts(storage).of('ada', 'zoo', ignore);
  const edit = { entryId: 'first', text: 'corrected', original: 'corected' };
  draft().write('half a thought');
  draft().setEdit(edit);
  t.same(draft().edit, edit);
  draft().setEdit(undefined);
  t.strictSame([draft().text, draft().edit], ['half a thought', undefined]);
});

t.test('another tab can begin whispering, but neither end nor redirect it', async (t) => {
  const storage = storageOf();
  const [first, second] = [new Drafts(storage), new Drafts(storage)];
  const draftIn = (tab: Drafts) => tab.of('ada', 'zoo', ignore);
  t.equal(draftIn(first).whisperTo, undefined);
  draftIn(second).whisper('ben');
  t.equal(draftIn(first).whisperTo, 'ben');
  draftIn(second).whisper('cam');
  t.equal(draftIn(first).whisperTo, 'ben');
  draftIn(second).to(undefined).open();
  draftIn(first).write('secret');
  t.match(draftIn(new Drafts(storage)), { whisperTo: 'ben', text: 'secret' }, 'after a reload');
});

t.test('what was written before the member was chosen becomes the whisper', async (t) => {
  const drafts = new Drafts(storageOf());
  const draft = () => drafts.of('ada', 'zoo', ignore);
  const content = ({ text, files, replyTo } = draft()) => [text, files, replyTo];
  draft().to('ben').write('older');
  draft().write('secret');
  draft().attach({ files: [file], folders: [] });
  draft().reply('first');
  draft().whisper('ben');
  t.strictSame(content(), ['older\nsecret', [file], 'first']);
  t.strictSame(content(draft().to(undefined)), ['', [], undefined]);
  draft().whisper('cam');
  t.strictSame(content(), ['', [], undefined], 'it does not move on to another member');
});

t.test('the drafts of a pool that was left are erased, and no others', async (t) => {
  const storage = storageOf();
  const drafts = new Drafts(storage);
  drafts.of('ada', 'zoo', ignore).write('to all');
  drafts.of('ada', 'zoo', ignore).attach({ files: [file], folders: [] });
  drafts.of('ada', 'zoo', ignore).to('ben').write('psst');
  storage.setItem('rockpool-agreed-draft/ada/zoo', 'to all');
  drafts.of('ada', 'club', ignore).write('stays');
  drafts.of('ben', 'zoo', ignore).write('stays too');
  drafts.erase('ada', ['zoo']);
  t.same(
    [[...storage.rows.values()], drafts.hasUnsavedContent],
    [['stays', '0', 'stays too', '0'], false],
  );
});
