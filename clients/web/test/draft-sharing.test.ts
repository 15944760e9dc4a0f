import { cleanLines } from '@rockpool/client-core';
import { VirtualTime } from '@rockpool/client-core/testing';
import t from 'tap';
import { DraftSharing, SHARE_DELAY_MS, TYPING_MS } from '../src/shell/composer/draft-sharing.ts';

const POOL = 'zoo';
const QUIET_MS = SHARE_DELAY_MS + TYPING_MS;

/** A page with one message field, and its engine. */
class Page {
  readonly time = new VirtualTime();
  readonly rows = new Map<string, string>();
  readonly calls: string[] = [];
  text = '';
  shared = '';
  isFull = false;
  sharing = this.#start();

  type(text: string): void {
    this.text = text;
    this.sharing.onEdited(POOL);
  }

  arrive(draft: string): void {
    this.shared = draft;
    this.sharing.onShared(POOL, draft);
  }

  /** Call it only while no timer runs. */
  reload(draft: string): void {
    this.sharing = this.#start();
    this.arrive(draft);
  }

  #start(): DraftSharing {
    return new DraftSharing({
      userId: 'ada',
      clock: this.time,
      storage: {
        getItem: (key) => this.rows.get(key) ?? null,
        setItem: (key, value) => void this.rows.set(key, value),
        removeItem: (key) => void this.rows.delete(key),
      },
      textOf: () => this.text,
      replaceText: (_pool, text) => {
        this.text = text;
      },
      share: async (_pool, text) => {
        this.calls.push(text);
        await Promise.resolve();
        if (!this.isFull) this.arrive(cleanLines(text));
        return !this.isFull;
      },
    });
  }
}

async function pageWith(text: string): Promise<Page> {
  const page = new Page();
  page.arrive('');
  page.type(text);
  await page.time.pass(QUIET_MS);
  return page;
}

t.test('a text is shared once after a pause, and stays as it was typed', async (t) => {
  const page = new Page();
  for (const text of ['h', 'ha', 'half ']) {
    page.type(text);
    await page.time.pass(SHARE_DELAY_MS - 1);
  }
  t.same(page.calls, []);
  await page.time.pass(QUIET_MS);
  t.match(page, { calls: ['half '], shared: 'half' });
  t.equal(page.text, 'half ');
});

t.test('a text is shared at once when it is sent or left', async (t) => {
  const page = await pageWith('half');
  page.type('');
  t.same(page.calls, ['half', '']);
  page.type('next');
  page.sharing.flush();
  t.same(page.calls, ['half', '', 'next']);
});

t.test('a text that is sent while it is being shared does not come back', async (t) => {
  const page = new Page();
  page.type('quick');
  page.sharing.flush();
  page.type('');
  await page.time.pass(QUIET_MS);
  t.same([page.text, page.shared, page.rows.size], ['', '', 0]);
});

t.test('a shared text follows another device, and is not sent back', async (t) => {
  const page = await pageWith('half ');
  page.arrive('half a thought');
  t.equal(page.text, 'half a thought');
  page.arrive('');
  t.same([page.text, page.calls, page.rows.size], ['', ['half '], 0]);
});

t.test('a draft that arrives does not replace what the person is typing', async (t) => {
  const page = new Page();
  page.type('mine');
  page.arrive('other');
  await page.time.pass(SHARE_DELAY_MS);
  page.arrive('another');
  await page.time.pass(TYPING_MS - 1);
  t.equal(page.text, 'mine');
  page.type('mine too');
  await page.time.pass(QUIET_MS);
  t.same([page.text, page.shared], ['mine too', 'mine too']);
});

t.test('a draft that arrived in a pause is shown when the person has stopped', async (t) => {
  const page = new Page();
  page.type('half');
  await page.time.pass(SHARE_DELAY_MS);
  page.arrive('');
  await page.time.pass(TYPING_MS);
  t.equal(page.text, '');
});

t.test('a text that could not be shared stays, also after a reload', async (t) => {
  const page = await pageWith('half');
  page.isFull = true;
  page.type('half a thought');
  await page.time.pass(QUIET_MS);
  page.arrive('other');
  t.equal(page.text, 'half a thought');
  page.isFull = false;
  page.reload('other');
  await page.time.pass(0);
  t.same([page.text, page.shared], ['half a thought', 'half a thought']);
});

t.test('after a reload, a draft that was sent here or elsewhere is gone', async (t) => {
  const elsewhere = await pageWith('half ');
  elsewhere.reload('');
  t.equal(elsewhere.text, '');
  const here = await pageWith('half');
  here.text = '';
  here.reload('half');
  await here.time.pass(0);
  t.same([here.text, here.shared], ['', '']);
});

t.test('a text that is dropped as sent gives way to a newer draft', async (t) => {
  const page = await pageWith('sent');
  page.text = '';
  page.sharing.onDropped(POOL);
  page.reload('newer');
  t.equal(page.text, 'newer');
});
