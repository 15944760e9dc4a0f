// Declares the library's calls for pools.

import type { Connection, Named, ReportSummary } from '../../agent/pool-events.ts';
import type { Choice } from '../../library/api.ts';

export interface Pool extends Named {
  readonly members: number;
  /** The number of other members who are online. */
  readonly online: number;
  /** The number of other devices that are online, including your own. */
  readonly devices: number;
  /** Set if the pool's mailbox is on. */
  readonly hasMailbox?: true;
  /** Reports about devices that have provably broken the rules. Only owners get them. Omitted if there are no reports. */
  readonly reports?: readonly ReportSummary[];
}

export interface Member extends Named {
  readonly role: 'owner' | 'member';
  readonly isMe: boolean;
  readonly online: boolean;
  /** Set if the servers say that the member's account is deleted. Such a member cannot be made an owner. */
  readonly isDeleted?: true;
  /** Set if an owner has silenced this member. */
  readonly isSilenced?: true;
  /** The id of the invite with which this member joined. */
  readonly invite?: string;
  /**
   * How this device is connected to those of the member's devices that are its neighbours. Omitted if there are no such
   * devices.
   */
  readonly connections?: readonly Connection[];
}

export interface Invite {
  readonly id: string;
  /** The invite link. Anybody who has the link can join. */
  readonly link: string;
  readonly expiryMs: number;
}

declare module '../../library/api.ts' {
  interface Agent {
    /** Returns your pools, except "My devices", which other calls accept as `me`. */
    pools(): Promise<Pool[]>;
    members(pool: Choice): Promise<Member[]>;
    /**
     * Returns your private chat with a member of this pool, and creates the chat if it does not exist. The member
     * learns of a new chat with its first message.
     */
    startChat(pool: Choice, member: Choice): Promise<Named>;
    /**
     * Creates an invite link (owners only). The link admits `people` people (default: 1) for `days` days (default: 7,
     * at most 30). With `until`, a day such as `2027-06-30` or a time in ISO 8601, this agent removes the invited
     * people after that date.
     */
    invite(
      pool: Choice,
      options?: {
        readonly people?: number | undefined;
        readonly days?: number | undefined;
        readonly until?: string | undefined;
      },
    ): Promise<Invite>;
    /** Changes the `until` of an invite that has such a date, or of the invite with which the given member joined. */
    extend(pool: Choice, memberOrInvite: Choice, until: string): Promise<void>;
    /** Withdraws an invite, so that its link no longer works (owners only). */
    withdraw(pool: Choice, invite: Choice): Promise<void>;
    /**
     * Removes a member (owners only). The member gets nothing new, but keeps what they already have. Open invites stay
     * valid. `withMessages` deletes the member's texts and files for everybody.
     */
    remove(
      pool: Choice,
      member: Choice,
      options?: { readonly withMessages?: boolean | undefined },
    ): Promise<void>;
    /**
     * Silences a member (owners only). The member can only read, vote, and whisper to owners, until you call `silence`
     * with `false`.
     */
    silence(pool: Choice, member: Choice, isSilenced?: boolean): Promise<void>;
  }
}
