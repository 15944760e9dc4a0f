// Renders the state of the servers as one line.

import { clockText, type ServerView } from '@rockpool/client-core';
import english from '../../../messages/en/rail.json' with { type: 'json' };
import { fromEngine, translated } from '../../platform/language/language.ts';
import { texts } from '../../platform/language/texts.ts';
import { offlineInWords } from '../../ui/notices.tsx';
import { dateInWords } from '../../ui/words.ts';
import './server-status.css';

const t = texts('rail', english);

/** The state is never shown by colour alone, and the text says what the state means for the person. */
export function ServerStatus(props: {
  readonly server: ServerView;
  readonly isUpdating?: boolean;
}) {
  const { server } = props;
  const error = errorOf(server);
  return (
    <p
      className="server-status"
      data-tone={error?.tone ?? 'good'}
      role="status"
      aria-label={t('servers')}
      data-details={serversInWords(server, true)}
    >
      <span className="server-status-dot" aria-hidden="true" />
      {error?.text ?? t(props.isUpdating ? 'updating' : 'connected')}
    </p>
  );
}

/** Returns the servers' state as plain text. For administrators, the text also describes the nodes. */
export function serversInWords(server: ServerView, namesNodes = server.isAdmin === true): string {
  const error = errorOf(server)?.text;
  if (!namesNodes) return error ?? t('connected');
  return error === t('someStopped')
    ? t('tooFewNodes', { names: stoppedNodes(server) })
    : (error ?? nodesInWords(server));
}

function errorOf(server: ServerView) {
  const bad = (text: string) => ({ tone: 'bad', text });
  if (server.versionError) return bad(fromEngine(server.versionError, 'message'));
  if (server.isOtherCluster) return bad(t('otherCluster'));
  if (server.isAccountUnknown) return bad(t('unknownAccount'));
  if (server.isDeviceUnknown) return bad(t('signedOut'));
  if (server.isBehind) return bad(t('behind'));
  if (server.isDeleted) return bad(t('deleted'));
  if (server.isSuspended) return bad(t('suspended'));
  if (server.status === 'offline') return bad(offlineInWords() ?? t('offline'));
  if (server.clockAheadMs !== undefined) return bad(translated(clockText(server.clockAheadMs)));
  if (server.status === 'connecting') return { tone: 'warn', text: t('connecting') };
  if (server.mayLackMajority) return bad(t('someStopped'));
  if (server.graceEndsMs === undefined) return undefined;
  const time = dateInWords(server.graceEndsMs, 'weekdayAndTime');
  return { tone: 'warn', text: t('restored', { time }) };
}

function nodesInWords(server: ServerView): string {
  const stopped = stoppedNodes(server);
  if (stopped !== '') return t('nodesStopped', { names: stopped });
  const back = server.nodes.flatMap(({ name, justBack }) => (justBack ? name : []));
  if (back.length > 0) return t('nodesBack', { names: back.join(', ') });
  return t('throughNode', { name: server.node ?? '?' });
}

function stoppedNodes({ nodes }: ServerView): string {
  return nodes.flatMap(({ name, up }) => (up ? [] : name)).join(', ');
}
