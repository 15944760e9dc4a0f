import { clockInWords, type ServerView } from '@rockpool/client-core';
import { fromEngine } from '../../platform/language/language.ts';
import { dateInWords } from '../../ui/words.ts';
import { t } from './status-texts.ts';
import './server-status.css';

/** The servers' state in one line: never by colour alone, and with its consequence for the person. */
export function ServerStatus({ server }: { readonly server: ServerView }) {
  const stopped = server.nodes.flatMap(({ name, up }) => (up ? [] : name));
  const back = server.nodes.flatMap(({ name, justBack }) => (justBack ? name : []));
  const { tone, text } = wordsFor(server, stopped, back);
  return (
    <p className="server-status" data-tone={tone} role="status" aria-label={t('servers')}>
      <span className="server-status-dot" aria-hidden="true" />
      {text}
    </p>
  );
}

function wordsFor(server: ServerView, stopped: readonly string[], back: readonly string[]) {
  if (server.isOtherCluster) {
    return { tone: 'bad', text: t('otherCluster') };
  }
  if (server.isDeviceUnknown) {
    return { tone: 'bad', text: t('signedOut') };
  }
  if (server.isSuspended) {
    return { tone: 'bad', text: t('suspended') };
  }
  if (server.status === 'offline') {
    return { tone: 'bad', text: t('offline') };
  }
  if (server.clockAheadMs !== undefined) {
    return { tone: 'bad', text: fromEngine(clockInWords(server.clockAheadMs)) };
  }
  if (server.status === 'connecting') return { tone: 'warn', text: t('connecting') };
  if (server.mayLackMajority) {
    return { tone: 'bad', text: t('tooFewNodes', { names: stopped.join(', ') }) };
  }
  if (stopped.length > 0) {
    return { tone: 'warn', text: t('nodesStopped', { names: stopped.join(', ') }) };
  }
  if (server.graceEndsMs !== undefined) {
    const text = t('restored', { time: dateInWords(server.graceEndsMs, 'weekdayAndTime') });
    return { tone: 'warn', text };
  }
  if (back.length > 0) return { tone: 'good', text: t('nodesBack', { names: back.join(', ') }) };
  return { tone: 'good', text: t('connected', { name: server.node ?? '?' }) };
}
