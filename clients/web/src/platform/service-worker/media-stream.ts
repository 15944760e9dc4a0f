// Answers a media player's range requests with data that the player's page reads, so that a file plays before it is
// complete. The service worker keeps no state, because the browser may end it at any time.

import type { MediaPart, MediaQuestion } from './build.ts';

declare const self: ServiceWorkerGlobalScope;

/** The largest response. A player that has asked for more simply requests the next range. */
const PART_BYTES_MAX = 2 * 1024 * 1024;
const RANGE = /^bytes=(\d+)-(\d*)$/;

export async function mediaAnswer({ request, clientId }: FetchEvent): Promise<Response> {
  const [, first = '0', last = ''] = RANGE.exec(request.headers.get('range') ?? '') ?? [];
  const offset = Number(first);
  const length = Math.min(PART_BYTES_MAX, last === '' ? Infinity : Number(last) + 1 - offset);
  // Only media players are served, because the content comes from other people and must never be loaded as a page or a
  // script.
  const isPlayer = request.destination === 'video' || request.destination === 'audio';
  const page = isPlayer ? await self.clients.get(clientId) : undefined;
  const part = page && (await ask(page, { type: 'media', url: request.url, offset, length }));
  if (part === undefined) return new Response(null, { status: 404 });
  const { data, size, mediaType } = part;
  if (data.length === 0) return new Response(null, { status: 416 });
  return new Response(data, {
    status: 206,
    headers: {
      'content-type': mediaType,
      'content-length': String(data.length),
      'content-range': `bytes ${offset}-${offset + data.length - 1}/${size}`,
      'accept-ranges': 'bytes',
      'cache-control': 'no-store',
    },
  });
}

function ask(page: Client, question: MediaQuestion): Promise<MediaPart | undefined> {
  return new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.onmessage = ({ data }) => {
      port1.close();
      resolve(data);
    };
    page.postMessage(question, [port2]);
  });
}
