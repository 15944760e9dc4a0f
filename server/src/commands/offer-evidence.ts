// Gathers the evidence for lost links of a pool: first the authors' links that this cluster has, with their log times, then those that only
// the client has.

import {
  type Author,
  accept,
  type Bytes,
  equalRefs,
  peekPoolStatement,
  peekUserStatement,
  type Ref,
  type Result,
  refuse,
  type StoredLink,
  toHex,
  type UserState,
} from '@rockpool/protocol';
import type { PoolBranchState } from '../directory/branch-rows.ts';
import { type GraceRow, lostLinkTime } from '../directory/grace.ts';
import type { AuthorSources } from '../directory/validate-branch.ts';
import type { CommandContext } from './command-context.ts';
import { firstPiece, type LinkRange, readPiece } from './send-evidence.ts';

interface Offer {
  readonly ref: Ref;
  readonly links: readonly StoredLink[];
  readonly evidence: readonly StoredLink[];
}

interface OfferAuthors extends AuthorSources {
  /** The links that must go ahead in pieces, and the pool's link that needs them. */
  readonly ahead?: { readonly envelope: Bytes; readonly range: LinkRange };
}

const TOO_LONG = refuse('CHAIN_QUOTA', 'the evidence is too long for one offer');

/** Evidence goes in pieces only for a link that is offered alone, as clients do with a link that needs much of it. */
export async function authorsOfOffer(
  context: CommandContext,
  grace: GraceRow,
  { ref, links, evidence: brought }: Offer,
  base: PoolBranchState | undefined,
): Promise<Result<OfferAuthors>> {
  const { view, nowMs } = context;
  const states = new Map<string, UserState | undefined>();
  const kept = (user: Bytes) => states.get(toHex(user));
  const evidence: StoredLink[] = [];
  for (const { user, head } of newestCited(links)) {
    const [state, account] = await Promise.all([view.memberEvidence(ref, user), view.user(user)]);
    states.set(toHex(user[1]), state);
    const known = base?.authors.find((author) => equalRefs(author.ref, user)) ?? state;
    const range = {
      user,
      from: (known?.seq ?? -1) + 1,
      last: Math.min(head[0], account?.seq ?? -1),
    };
    const held = await readPiece(context, range);
    if (!held.ok) return held;
    const lost = linksBetween(brought, user, Math.max(range.from, range.last + 1), head[0]).map(
      (link) => ({ ...link, time: lostLinkTime(grace, link.time, nowMs()) }),
    );
    evidence.push(...held.value, ...lost);
    if (range.from + held.value.length > range.last && fits(evidence)) continue;
    const [link, second] = links;
    if (link === undefined || second !== undefined || account === undefined || !fits(lost))
      return TOO_LONG;
    const first = await earlierState(context, account, range.last);
    return accept({ kept, first, evidence: lost, ahead: { envelope: link.envelope, range } });
  }
  return accept({ kept, evidence });
}

const fits = (evidence: readonly StoredLink[]) => firstPiece(evidence).length === evidence.length;

/** Each author once, with the head that their last link cites. Unreadable links are left to validation. */
function newestCited(links: readonly StoredLink[]): Iterable<Author> {
  const cited = new Map<string, Author>();
  for (const { envelope } of links) {
    const opened = peekPoolStatement(envelope);
    if (opened.ok) cited.set(toHex(opened.value.author.user[1]), opened.value.author);
  }
  return cited.values();
}

function linksBetween(links: readonly StoredLink[], user: Ref, from: number, last: number) {
  return links.filter(({ envelope }) => {
    const opened = peekUserStatement(envelope);
    if (!opened.ok || !equalRefs(opened.value.user, user)) return false;
    return opened.value.seq >= from && opened.value.seq <= last;
  });
}

/**
 * Stands in for the account's state at this seq, with the head and the devices of that time, by which a pool's link is judged. Anybody may
 * offer links, so the node must not replay a long chain for them. Apply does that, once the link has passed here.
 */
async function earlierState(
  { view }: CommandContext,
  account: UserState,
  seq: number,
): Promise<UserState> {
  const link = await view.link('user', account.ref, seq);
  const opened = link && peekUserStatement(link.envelope);
  if (!opened?.ok) return account;
  const devices = account.devices
    .filter(({ addedSeq }) => addedSeq <= seq)
    .map(({ ended, ...device }) => (ended && ended.seq <= seq ? { ...device, ended } : device));
  return { ...account, seq, head: opened.value.hash, devices };
}
