import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import t from 'tap';
import { DemoProcess, whyNoDemo } from '../src/launcher/demo-process.ts';

const ORIGIN = 'http://localhost:8080';
const LINK = `${ORIGIN}/#link`;
const endedMessage = `The demo has ended; Rockpool is still running at ${ORIGIN}`;

const directory = mkdtempSync(join(tmpdir(), 'rockpool-demo-process-'));
t.teardown(() => rmSync(directory, { recursive: true }));

t.test('the output of the demo is printed, and its end is reported', async (t) => {
  const lines = await runDemo('both ends', `console.log(process.argv.slice(2).join(' '));`);
  t.same(lines, [`--origin ${ORIGIN} --link ${LINK}`, endedMessage]);
});

t.test('if the demo cannot start, the first-admin link is shown to the user', async (t) => {
  const lines = await runDemo('refuses', `console.error('no display'); process.exitCode = 2;`);
  t.same(lines, ['no display', endedMessage, 'unused']);
});

t.test('the launcher asks first whether this machine can show the demo', async (t) => {
  const refusal = `console.error('no ' + process.argv[2]); process.exitCode = 2;`;
  t.equal(await whyNoDemo(script('cannot', refusal)), 'no --check');
  t.equal(await whyNoDemo(script('can', '')), undefined);
});

t.test('stopping sends SIGINT to the demo and waits for its end', async (t) => {
  const demo = new DemoProcess();
  const said: string[] = [];
  const ready = new Promise<void>((resolve) => {
    const say = (words: string) => {
      said.push(words);
      resolve();
    };
    const source = `
      process.on('SIGINT', () => { console.log('closing'); process.exit(); });
      process.on('disconnect', () => {});
      console.log('open');`;
    demo.start({ origin: ORIGIN, link: LINK, say, linkUnused: () => {} }, script('stays', source));
  });
  await ready;
  await demo.stop();
  t.same(said, ['open', 'closing']);
});

t.test('a demo that is stopped before its start never starts', async (t) => {
  const demo = new DemoProcess();
  await demo.stop();
  demo.start({ origin: ORIGIN, link: LINK, say: t.fail, linkUnused: t.fail }, script('late', ''));
  await demo.stop();
  t.pass();
});

/** Runs a demo and resolves to its output and events. */
function runDemo(name: string, source: string): Promise<string[]> {
  const said: string[] = [];
  return new Promise((resolve) => {
    const say = (words: string) => {
      said.push(words);
      if (words === endedMessage) setImmediate(() => resolve(said));
    };
    const linkUnused = () => said.push('unused');
    new DemoProcess().start({ origin: ORIGIN, link: LINK, say, linkUnused }, script(name, source));
  });
}

function script(name: string, source: string): string {
  const path = join(directory, `${name}.mjs`);
  writeFileSync(path, source);
  return path;
}
