import { fuzz } from '@rockpool/protocol/fuzz';
import t from 'tap';

fuzz(t, new URL('fuzz/', import.meta.url), [
  'photo',
  'photo-text',
  'markdown',
  'board-update',
  'board-values',
  'zip',
]);
