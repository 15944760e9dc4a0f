import { fuzz } from '@rockpool/protocol/fuzz';
import t from 'tap';

fuzz(t, new URL('fuzz/', import.meta.url), ['folder-batch', 'nearby', 'nearby-frames']);
