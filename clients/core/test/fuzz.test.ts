import { fuzz } from '@rockpool/protocol/fuzz';
import t from 'tap';

fuzz(t, new URL('fuzz/', import.meta.url), [
  'folder-archive',
  'history',
  'record-body',
  'hand-over',
]);
