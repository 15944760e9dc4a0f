// Transfers bytes over a data channel without the engine, with the same settings as in the engine.
import { join } from 'node:path';
import { CHANNEL_SETTINGS } from './channel-settings.ts';
import { openMeasuredBrowser } from './measured-browser.ts';
import { type MemoryEndpoint, memoryTransfer } from './memory-transfer.ts';
import { startNodeEndpoint } from './node-endpoint.ts';
import { installPageEndpoint } from './page-endpoint.ts';
import { splitCandidates } from './split-candidates.ts';
import type { Transfer } from './transfer.ts';

const PLAIN_AGENT = join(import.meta.dirname, 'plain-agent-main.ts');
/** The page needs no server, because the request is intercepted. Browsers treat localhost as secure. */
const PAGE = 'http://localhost/';

/** An endpoint of a data channel. */
export interface PlainEndpoint extends MemoryEndpoint {
  offer(): Promise<string>;
  answer(offer: string): Promise<string>;
  setAnswer(answer: string): Promise<void>;
  /** Adds an ICE candidate of the other endpoint. */
  addCandidate(candidate: string): Promise<void>;
  opened(): Promise<void>;
}

export async function plainTransfer(
  [from, to]: readonly [from: () => Promise<PlainEndpoint>, to: () => Promise<PlainEndpoint>],
  bytes: number,
): Promise<Transfer> {
  await using starting = new AsyncDisposableStack();
  const sender = await from();
  starting.defer(() => sender.stop());
  const receiver = await to();
  starting.defer(() => receiver.stop());
  const { offer, candidates } = splitCandidates(await sender.offer());
  await sender.setAnswer(await receiver.answer(offer));
  for (const candidate of candidates) await receiver.addCandidate(candidate);
  await Promise.all([sender.opened(), receiver.opened()]);
  const transfer = await memoryTransfer(sender, receiver, bytes);
  starting.move();
  return transfer;
}

export async function plainAgent(enter?: readonly string[]): Promise<PlainEndpoint> {
  const end = await startNodeEndpoint(PLAIN_AGENT, enter);
  return {
    ...end,
    offer: () => end.call('offer'),
    answer: (offer) => end.call('answer', offer),
    setAnswer: async (answer) => void (await end.call('setAnswer', answer)),
    addCandidate: async (candidate) => void (await end.call('addCandidate', candidate)),
    opened: async () => void (await end.call('opened')),
  };
}

export async function plainBrowser(enter?: readonly string[]): Promise<PlainEndpoint> {
  const measured = await openMeasuredBrowser(enter);
  try {
    const page = await measured.context.newPage();
    await page.route(PAGE, (route) => route.fulfill({ contentType: 'text/html', body: '' }));
    await page.goto(PAGE);
    await page.evaluate(installPageEndpoint, CHANNEL_SETTINGS);
    return {
      offer: () => page.evaluate(() => pageEndpoint.offer()),
      answer: (offer) => page.evaluate((sdp) => pageEndpoint.answer(sdp), offer),
      setAnswer: (answer) => page.evaluate((sdp) => pageEndpoint.setAnswer(sdp), answer),
      addCandidate: (candidate) =>
        page.evaluate((line) => pageEndpoint.addCandidate(line), candidate),
      opened: () => page.evaluate(() => pageEndpoint.opened()),
      createData: (bytes) => page.evaluate((count) => pageEndpoint.createData(count), bytes),
      expect: (bytes) => page.evaluate((count) => pageEndpoint.expect(count), bytes),
      receive: () => page.evaluate(() => pageEndpoint.receive()),
      digest: () => page.evaluate(() => pageEndpoint.digest()),
      cpu: () => measured.cpu(),
      stop: () => measured.close(),
    };
  } catch (error) {
    await measured.close();
    throw error;
  }
}
