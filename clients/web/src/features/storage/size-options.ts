// The sizes that a person can choose. A program may have set any other, which is then offered too.

import { bytesInWords } from '../../ui/words.ts';
import { t } from './texts.ts';

const MB = 1_000_000;
const GB = 1000 * MB;
const ANY_SIZE = Number.MAX_SAFE_INTEGER;
const CACHE_SIZES = [500 * MB, GB, 2 * GB, 5 * GB, 10 * GB, 20 * GB, 50 * GB, 100 * GB, 500 * GB];
const FILE_SIZES = [0, MB, 10 * MB, 50 * MB, 250 * MB, 2 ** 30, 5 * GB, ANY_SIZE];

export function cacheOptions(current: number) {
  return including(CACHE_SIZES, current).map((value) => ({ value, text: bytesInWords(value) }));
}

export function askOptions(current: number) {
  return including(FILE_SIZES, current).map((value) => ({ value, text: limitInWords(value) }));
}

function limitInWords(bytes: number): string {
  if (bytes === 0) return t('nothing');
  return bytes === ANY_SIZE ? t('everything') : t('upTo', { size: bytesInWords(bytes) });
}

function including(sizes: readonly number[], current: number): readonly number[] {
  return [...new Set([...sizes, current])].sort((a, b) => a - b);
}
