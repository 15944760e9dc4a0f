// A device that counts what it asks of the servers and of its store.

import type { Platform } from '../../src/index.ts';
import { watchPort } from '../ports.ts';
import { TestDevice } from '../test-client.ts';

export interface Cost {
  /** Bodies and frames, in both directions. */
  bytes: number;
  /** Those of them that are to or from a backup. */
  backupBytes: number;
  /** To the mailbox and the backups. */
  requests: number;
  /** Rows of the store. A read that finds none counts as one. */
  reads: number;
}

export const noCost = (): Cost => ({ bytes: 0, backupBytes: 0, requests: 0, reads: 0 });

export class MeteredDevice extends TestDevice {
  override poolsSleep = true;
  cost = noCost();

  override platform(fragment?: string, owner?: object): Platform {
    const platform = super.platform(fragment, owner);
    const { http, sockets, store } = platform;
    const read = <T>(rows: T): T => {
      this.cost.reads += Math.max(1, Array.isArray(rows) ? rows.length : 1);
      return rows;
    };
    const sent = (bytes: Uint8Array | undefined, path = '') => {
      this.cost.bytes += bytes?.length ?? 0;
      if (path.includes('/backup/')) this.cost.backupBytes += bytes?.length ?? 0;
    };
    return {
      ...platform,
      store: {
        get: (key) => store.get(key).then(read),
        list: (prefix) => store.list(prefix).then(read),
        lastOfEach: (prefix) => this.store.lastOfEach(prefix).then(read),
        write: (rows, erased) => store.write(rows, erased),
      },
      ...(http && {
        http: {
          send: (request) => {
            const exchange = http.send(request);
            this.cost.requests += 1;
            sent(request.body, request.path);
            void exchange.answer.then((answer) => sent(answer?.body, request.path));
            return exchange;
          },
        },
      }),
      sockets: {
        ...sockets,
        open: (path, events) =>
          watchPort(sockets.open(path, watchPort(events, { onFrame: sent })), { send: sent }),
      },
    };
  }
}
