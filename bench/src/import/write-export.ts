// Writes a chat as WhatsApp on Android exports it.
import { randomBytes } from 'node:crypto';
import { createWriteStream } from 'node:fs';
import { Writable } from 'node:stream';
import { crc32, deflateRawSync } from 'node:zlib';
import { TextReader, Uint8ArrayReader, ZipWriter } from '@zip.js/zip.js';

const PEOPLE = ['Ada', 'Ben Okafor', 'Zoë', '+44 7700 900123', 'Dmitri'];
const TEXTS = [
  'See you there 👍',
  'Who has the key of the hall? The café is closed on Thursday, so we cannot meet there.',
  'We need:\nrope, tea and the music for the second half of the concert',
];
const MESSAGES_PER_FILE = 25;
/** A hundred files have 50 MB. */
const VIDEO = { every: 100, bytes: 20_300_000 };
const PHOTO_BYTES = 300_000;
const MESSAGE_INTERVAL_MS = 30 * 60_000;
const DEFLATE = 8;

/** Resolves to the bytes of its media, which are random. */
export async function writeExport(path: string, messages: number): Promise<number> {
  const zip = new ZipWriter(Writable.toWeb(createWriteStream(path)), { useWebWorkers: false });
  const lines: string[] = [];
  let bytes = 0;
  for (let at = 0; at < messages; at++) {
    const time = new Date(Date.UTC(2020, 0) + at * MESSAGE_INTERVAL_MS).toISOString();
    const stamp = time.replace(/(\d+)-(\d+)-(\d+)T(\d+:\d+).*/, '$3/$2/$1, $4');
    let text = `${TEXTS[at % TEXTS.length]} (${at})`;
    if (at % MESSAGES_PER_FILE === 0) {
      const isVideo = (at / MESSAGES_PER_FILE) % VIDEO.every === 0;
      const name = isVideo ? `VID-20200101-WA${at}.mp4` : `IMG-20200101-WA${at}.jpg`;
      const content = randomBytes(isVideo ? VIDEO.bytes : PHOTO_BYTES);
      // Deflate stores what it cannot shrink, and level 0 skips the attempt.
      await zip.add(name, new Uint8ArrayReader(deflateRawSync(content, { level: 0 })), {
        ...{ passThrough: true, compressionMethod: DEFLATE },
        ...{ uncompressedSize: content.length, crc32: crc32(content) },
      });
      bytes += content.length;
      text = `${name} (file attached)`;
    }
    lines.push(`${stamp} - ${PEOPLE[at % PEOPLE.length]}: ${text}\n`);
  }
  await zip.add('WhatsApp Chat with Choir.txt', new TextReader(lines.join('')));
  await zip.close();
  return bytes;
}
