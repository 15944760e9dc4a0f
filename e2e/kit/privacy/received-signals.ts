// Records the signals that a page receives from other devices, and reads the kinds of its connections.
import type { BrowserContext, Page } from 'playwright-core';

interface Recording {
  /** Session descriptions and ICE candidates that were passed to the browser. */
  readonly signals: string[];
  readonly connections: Set<RTCPeerConnection>;
}

type RecordingWindow = typeof globalThis & { recording: Recording };

/** Starts with the next page that this context opens. */
export async function recordSignals(context: BrowserContext): Promise<void> {
  await context.addInitScript(record);
}

/** All signals since the page was opened. */
export function receivedSignals(page: Page): Promise<string[]> {
  return page.evaluate(() => (globalThis as RecordingWindow).recording.signals);
}

/** The types of both candidates of each open connection, such as `relay to host`. */
export function candidatePairs(page: Page): Promise<string[]> {
  return page.evaluate(readCandidatePairs);
}

/** Runs in the page, before its own scripts. */
function record(): void {
  const recording: Recording = { signals: [], connections: new Set() };
  Object.assign(globalThis, { recording });
  const { prototype } = RTCPeerConnection;
  const { setRemoteDescription, addIceCandidate } = prototype;
  prototype.setRemoteDescription = function (description) {
    recording.connections.add(this);
    recording.signals.push(description.sdp ?? '');
    return Reflect.apply(setRemoteDescription, this, [description]);
  };
  prototype.addIceCandidate = function (candidate) {
    recording.signals.push(candidate?.candidate ?? '');
    return Reflect.apply(addIceCandidate, this, [candidate]);
  };
}

/** Runs in the page. */
async function readCandidatePairs(): Promise<string[]> {
  const paths: string[] = [];
  for (const connection of (globalThis as RecordingWindow).recording.connections) {
    if (connection.connectionState !== 'connected') continue;
    const stats = new Map<string, RTCStats & Record<string, unknown>>();
    for (const [id, each] of await connection.getStats()) stats.set(id, each);
    const pairs = [...stats.values()].filter(({ type, nominated, state }) => {
      return type === 'candidate-pair' && nominated === true && state === 'succeeded';
    });
    for (const { localCandidateId, remoteCandidateId } of pairs) {
      const kinds = [localCandidateId, remoteCandidateId].map((id) => {
        return String(stats.get(String(id))?.['candidateType']);
      });
      paths.push(kinds.join(' to '));
    }
  }
  return paths;
}
