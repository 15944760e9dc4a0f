// Defines an open pool as features see it. Features cannot open, wire or close the pool, nor reach each other's
// plugins.

import type { Scope } from '../base/scope.ts';
import type { PoolInstance } from './pool-instance.ts';
import type { PoolPlugin } from './pool-plugin.ts';
import type { KnownPool } from './sleep/sleeping-pool.ts';

type Identity = 'ref' | 'head' | 'id' | 'name' | 'self' | 'userId' | 'deviceId' | 'personKeys';
type State = 'isMember' | 'isOwner' | 'isOwn' | 'isSendingPaused' | 'isPassive' | 'isHidden';
type People = 'members' | 'people' | 'authors' | 'ignored' | 'recipients';
type Devices = 'device' | 'deviceNames' | 'programs' | 'away';
type Settings = 'rules' | 'keeping' | 'values';
type Records = 'logs' | 'record' | 'newestRecords' | 'chainEnds' | 'onReadFailed';
type Entries = 'entries' | 'allEntries' | 'allFiles' | 'entry' | 'message' | 'files' | 'unread';
type Writing = 'write' | 'writeSecond' | 'retract' | 'privateMessages';
type View = 'view' | 'isRead' | 'changed' | 'memberChanged';
type Offered = Identity | State | People | Devices | Settings | Records | Entries | Writing | View;

/** The plugin methods that one feature may call on the plugins of all other features. */
type Told = 'onTyping' | 'onSending' | 'onSent' | 'onRevising' | 'onShown' | 'onMadeOwner';
type Delivery = 'onCaughtUp' | 'hasUnsent' | 'onMadeFrom';
type Services = 'platform' | 'writer' | 'sent' | 'session' | 'chains' | 'mesh' | 'swarm';

export interface OpenPool extends Readonly<Pick<PoolInstance, Offered | 'activate'>> {
  readonly scope: Scope;
  readonly deps: Pick<
    PoolInstance['deps'],
    Services | 'sign' | 'refreshChains' | 'followUpRemovalsSoon' | 'pools'
  >;
  readonly topics: Pick<PoolInstance['topics'], 'add'>;
  readonly history: Pick<
    PoolInstance['history'],
    'read' | 'readOffersOf' | 'settle' | 'hasSettled' | 'hasUnreadFiles' | 'isReadingSettled'
  >;
  readonly review: Pick<PoolInstance['review'], 'decide' | 'keepProven' | 'openEndOf' | 'readFrom'>;
  readonly peers: Pick<
    PoolInstance['peers'],
    'sync' | 'deliveries' | 'hasCaughtUp' | 'isDelivered'
  >;
  readonly plugins: { values(): Iterable<Pick<PoolPlugin, Told | Delivery>> };
  current(): Promise<OpenPool>;
}

/** A pool that may be asleep, as features see it. */
export type ListedPool = Omit<KnownPool, 'publishView' | 'pathsChanged'>;
