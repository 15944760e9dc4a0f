// Examines the network through the ICE candidates of a peer connection. A page cannot send packets itself, so
// it cannot test the router's filtering, and the browser may hide local addresses.

import {
  isPublicAddress,
  type NetworkMeasurement,
  type NetworkPort,
  parseCandidate,
  SeenCandidates,
  type ServerMeasurement,
} from '@rockpool/client-core';

/** The timeout is shorter than the ten seconds that browsers wait, because a STUN server that slow is of no use. */
const GATHER_TIMEOUT_MS = 4_000;
const IPV6_URL = /^stuns?:\[/;

/** A page that was hidden for less than this time does not search for new network paths. */
const HIDDEN_MIN_MS = 10_000;

/** Calls `onReturn` when the page becomes visible after it was hidden for at least HIDDEN_MIN_MS. */
export function watchReturn(
  page: Pick<Document, 'visibilityState' | 'addEventListener' | 'removeEventListener'>,
  onReturn: () => void,
  nowMs: () => number = Date.now,
): () => void {
  let hiddenMs: number | undefined;
  const onVisibilityChange = () => {
    if (page.visibilityState === 'hidden') {
      hiddenMs ??= nowMs();
      return;
    }
    if (hiddenMs !== undefined && nowMs() - hiddenMs >= HIDDEN_MIN_MS) onReturn();
    hiddenMs = undefined;
  };
  page.addEventListener('visibilitychange', onVisibilityChange);
  return () => page.removeEventListener('visibilitychange', onVisibilityChange);
}

/** The part of the Network Information API that is used here. Only Chromium has this API. */
interface Connection extends EventTarget {
  readonly type?: string;
  readonly saveData?: boolean;
}

/**
 * Calls `changed` only when the connection type changes. Chromium also fires `change` for every new speed estimate,
 * which is no reason to reconnect.
 */
export function watchType(connection: Connection, changed: () => void): () => void {
  let { type } = connection;
  const onChange = () => {
    if (connection.type !== type) changed();
    type = connection.type;
  };
  connection.addEventListener('change', onChange);
  return () => connection.removeEventListener('change', onChange);
}

export function networkConnection(): Connection | undefined {
  return (navigator as { readonly connection?: Connection }).connection;
}

export const browserNetwork: NetworkPort = {
  isMetered() {
    const connection = networkConnection();
    return connection?.saveData === true || connection?.type === 'cellular';
  },

  watch(changed) {
    const connection = networkConnection();
    window.addEventListener('online', changed);
    // Browsers without the Network Information API report no changes, so the network is assumed to have changed while
    // the page was hidden.
    const unwatch = connection ? watchType(connection, changed) : watchReturn(document, changed);
    return () => {
      window.removeEventListener('online', changed);
      unwatch();
    };
  },

  async measure(stunUrls): Promise<NetworkMeasurement> {
    const [together, ...alone] = await Promise.all([
      gather(stunUrls),
      ...stunUrls.map((url) => gather([url])),
    ]);
    const servers = stunUrls.map((url, at) => serverMeasurement(url, alone[at]));
    const seen = new SeenCandidates();
    for (const line of together.lines) seen.track(line);
    const answered = servers.filter((server) => server.answered).length;
    return {
      servers,
      translated: translated(together.lines),
      mapping: seen.mapping(answered),
      filtering: 'unknown',
      ipv6: ipv6(together.lines, servers),
    };
  },
};

interface Gathered {
  readonly lines: readonly string[];
  /** Time until a server returned an address; undefined if none did. */
  readonly firstAnswerMs: number | undefined;
  /** True if the browser finished gathering before the timeout. */
  readonly complete: boolean;
  readonly failed: boolean;
}

/** Gathers candidates with these servers, on a connection that is closed afterwards. */
async function gather(urls: readonly string[]): Promise<Gathered> {
  const lines: string[] = [];
  let firstAnswerMs: number | undefined;
  let failed = false;
  const startedMs = performance.now();
  const connection = new RTCPeerConnection({
    iceServers: urls.length > 0 ? [{ urls: [...urls] }] : [],
  });
  try {
    connection.createDataChannel('check');
    const complete = new Promise<boolean>((resolve) => {
      const timer = setTimeout(() => resolve(false), GATHER_TIMEOUT_MS);
      connection.onicecandidateerror = () => {
        failed = true;
      };
      connection.onicecandidate = ({ candidate }) => {
        if (candidate !== null && candidate.candidate !== '') {
          lines.push(candidate.candidate);
          if (candidate.type === 'srflx') firstAnswerMs ??= performance.now() - startedMs;
        } else if (candidate === null) {
          clearTimeout(timer);
          resolve(true);
        }
      };
    });
    await connection.setLocalDescription();
    return { complete: await complete, lines, firstAnswerMs, failed };
  } catch {
    return { complete: false, lines, firstAnswerMs, failed: true };
  } finally {
    connection.close();
  }
}

/**
 * On a device with a public address, a STUN server's answer may yield no new candidate. So the server also counts as
 * having answered if gathering ended in time and without an error.
 */
function serverMeasurement(url: string, gathered: Gathered | undefined): ServerMeasurement {
  if (gathered === undefined) return { url, answered: false };
  const { firstAnswerMs, complete, failed, lines } = gathered;
  if (firstAnswerMs !== undefined)
    return { url, answered: true, roundTripMs: Math.round(firstAnswerMs) };
  const nothingNew =
    complete &&
    !failed &&
    lines.some((line) => {
      return isPublicAddress(parseCandidate(line)?.address ?? '');
    });
  return { url, answered: nothingNew };
}

function translated(lines: readonly string[]): boolean | 'unknown' {
  const candidates = lines.flatMap((line) => parseCandidate(line) ?? []);
  const outside = candidates.filter(({ kind, ipv6 }) => kind === 'srflx' && !ipv6);
  const own = candidates.filter(({ kind, ipv6 }) => kind === 'host' && !ipv6);
  if (own.some(({ address }) => isPublicAddress(address))) return false;
  const hidden = own.some(({ address }) => address.endsWith('.local'));
  return hidden || outside.length === 0 ? 'unknown' : true;
}

function ipv6(
  lines: readonly string[],
  servers: readonly ServerMeasurement[],
): NetworkMeasurement['ipv6'] {
  const candidates = lines.flatMap((line) => parseCandidate(line) ?? []);
  const found = candidates.filter(
    (candidate) => candidate.ipv6 && isPublicAddress(candidate.address),
  );
  if (found.some(({ kind }) => kind === 'srflx')) return 'works';
  const asked = servers.filter(({ url }) => IPV6_URL.test(url));
  if (asked.some(({ answered }) => answered)) return 'works';
  if (found.length > 0) return 'address';
  const hidden = candidates.some(({ address }) => address.endsWith('.local'));
  return hidden && asked.length === 0 ? 'unknown' : 'none';
}
