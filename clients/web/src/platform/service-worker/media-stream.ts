// Answers the requests of a player with parts of a file that its page reads, so that it plays before the file is complete. The
// worker keeps nothing, because the browser may end it at any time.

import type { MediaPart, MediaQuestion } from './build.ts';

declare const self: ServiceWorkerGlobalScope;

/** A player asks for the rest of the file, and asks again after a shorter answer. */
const PART_BYTES_MAX = 2 * 1024 * 1024;
const RANGE = /^bytes=(\d+)-(\d*)$/;

export async function mediaAnswer({ request, clientId }: FetchEvent): Promise<Response> {
  const [, first = '0', last = ''] = RANGE.exec(request.headers.get('range') ?? '') ?? [];
  const offset = Number(first);
  const length = Math.min(PART_BYTES_MAX, last === '' ? Infinity : Number(last) + 1 - offset);
  // The content is somebody else's, so no page and no script may be loaded from it.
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
