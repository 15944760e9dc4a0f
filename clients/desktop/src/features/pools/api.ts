// The library's calls for pools.

import type { Connection, Named, ReportSummary } from '../../agent/pool-events.ts';
import type { Choice } from '../../library/api.ts';

export interface Pool extends Named {
  readonly members: number;
  /** Other members who are online. */
  readonly online: number;
  /** Other devices that are online, including the person's own. */
  readonly devices: number;
  /** The pool's mailbox is on. */
  readonly hasMailbox?: true;
  /** For owners: devices that have provably broken the rules. Omitted if there are none. */
  readonly reports?: readonly ReportSummary[];
}

export interface Member extends Named {
  readonly role: 'owner' | 'member';
  readonly isMe: boolean;
  readonly online: boolean;
  /** The servers say that the account is deleted. It cannot be made an owner. */
  readonly isDeleted?: true;
  /** An owner has silenced them. */
  readonly isSilenced?: true;
  /** The id of the invite with which they joined. */
  readonly invite?: string;
  /** How this device reaches the member's devices that are its neighbours. Omitted if there are none. */
  readonly connections?: readonly Connection[];
}

export interface Invite {
  readonly id: string;
  /** Whoever has it can join. */
  readonly link: string;
  readonly expiryMs: number;
}

declare module '../../library/api.ts' {
  interface Agent {
    /** Leaves out "My devices", which other calls know as `me`. */
    pools(): Promise<Pool[]>;
    members(pool: Choice): Promise<Member[]>;
    /** The private chat with a member of this pool, which is made if there is none. They learn of it with its first message. */
    startChat(pool: Choice, member: Choice): Promise<Named>;
    /**
     * For owners. The link admits one person, or `people`, for 7 days, or up to 30 `days`. With `until`, a day such as `2027-06-30` or a time
     * in ISO 8601, this agent removes them after it.
     */
    invite(
      pool: Choice,
      options?: {
        readonly people?: number | undefined;
        readonly days?: number | undefined;
        readonly until?: string | undefined;
      },
    ): Promise<Invite>;
    /** Gives another `until` to an invite that has one, or to the invite with which this member came. */
    extend(pool: Choice, memberOrInvite: Choice, until: string): Promise<void>;
    /** For owners. Makes the link of an invite useless. */
    withdraw(pool: Choice, invite: Choice): Promise<void>;
    /** For owners. The member gets nothing new, and keeps what they have. Open invites stay valid. `withMessages` deletes their texts and files for everybody. */
    remove(
      pool: Choice,
      member: Choice,
      options?: { readonly withMessages?: boolean | undefined },
    ): Promise<void>;
    /** For owners. The member only reads, votes, and whispers to owners, until this is called with `false`. */
    silence(pool: Choice, member: Choice, isSilenced?: boolean): Promise<void>;
  }
}
