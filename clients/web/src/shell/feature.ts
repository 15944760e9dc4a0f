// Defines the slots through which a feature adds to the page. The shell imports no feature: it renders what the
// features have put into these slots, in the order of `features.ts`.

import type {
  ActionResult,
  ClientView,
  Id,
  MemberView,
  Notice,
  PoolView,
  Rockpool,
} from '@rockpool/client-core';
import type { LucideIcon } from 'lucide-react';
import type { FunctionComponent, ReactNode } from 'react';
import type { AppServices } from '../platform/services.ts';
import type { Choice } from '../ui/choice-menu.tsx';
import type { PoolBanner } from './banners/ranked-banners.ts';
import type { Draft } from './composer/draft.ts';
import type { Outbox } from './composer/outbox.ts';
import type { Message, PoolRights } from './rights.ts';
import type { MessageTraitsOf, PoolTraitsOf, TextWordsOf } from './traits.ts';

export interface Feature {
  /**
   * The keys are the names in `?dialog=NAME` or `?dialog=NAME/ID`. Anybody can type a URL, so each dialog must check
   * its own conditions.
   */
  readonly dialogs?: Readonly<Record<string, FunctionComponent<DialogProps>>>;

  /** Traits tell the shell how to treat a pool or a message. If two features set the same trait, the later feature wins. */
  readonly poolTraits?: readonly PoolTraitsOf[];
  readonly messageTraits?: readonly MessageTraitsOf[];
  /** Each function may replace a message's text in quotes, lists and announcements. The first result is used. */
  readonly textWords?: readonly TextWordsOf[];

  /** These bars about the device or the account appear in whichever pane is shown. */
  readonly pageBars?: readonly FunctionComponent[];
  /** These components stay mounted as long as the page, and render a dialog or nothing. */
  readonly pageParts?: readonly FunctionComponent<{ readonly pool: PoolView | undefined }>[];
  /** Panels show running activities, such as a call. They stay above the conversation, whichever pool is open. */
  readonly panels?: readonly FunctionComponent<PoolsProps & { readonly shownId: Id | undefined }>[];
  /** These components form the screen of an account without pools. */
  readonly withoutPools?: readonly FunctionComponent[];

  /**
   * Each function may describe what is going on in a pool. The list of pools shows the first such line in place of the
   * newest message.
   */
  readonly railLines?: readonly ((pool: PoolView) => string | undefined)[];
  /** Placeholder rows, without members, for pools that a new device has not opened or downloaded yet. */
  readonly awaitedRows?: readonly ((view: ClientView) => readonly PoolView[])[];
  /** These buttons appear in the header of the list of pools. */
  readonly railButtons?: readonly FunctionComponent[];
  /** These rows appear at the top of the list of pools. */
  readonly railRows?: readonly FunctionComponent<PoolsProps>[];
  /** These banners appear below the list of pools. */
  readonly railBanners?: readonly FunctionComponent<PoolsProps>[];
  /** These components appear at the foot of the list of pools, above the person's name. */
  readonly railFoot?: readonly FunctionComponent[];

  /** The rows of Settings, each of which opens a dialog. */
  readonly settings?: readonly SettingsRow[];
  /** The switches under "Advanced" in Settings. */
  readonly advancedSettings?: readonly FunctionComponent[];

  /** These components appear under "Advanced" in the settings of a pool. */
  readonly poolSettings?: readonly FunctionComponent<PoolProps>[];

  /** These buttons appear in the header of a conversation. */
  readonly poolButtons?: readonly FunctionComponent<PoolProps>[];
  /** These lines appear under the title of the call in which this page takes part. */
  readonly callLines?: readonly FunctionComponent<PoolProps>[];
  /** These bars appear below the header of a conversation. */
  readonly poolBars?: readonly FunctionComponent<PoolProps>[];
  /** These components appear between the list of messages and the message field. They can use `useMessageContext`. */
  readonly listParts?: readonly FunctionComponent<ListProps>[];
  /** Each hook may return a banner for below the conversation's header. Only one banner is shown at a time. */
  readonly poolBanners?: readonly ((pool: PoolView) => PoolBanner | undefined)[];
  /**
   * Each function returns an item for the "+" menu beside the message field, or undefined for no item. The functions
   * are called when the menu is rendered.
   */
  readonly addChoices?: readonly ((
    to: PoolProps & Pick<Draft, 'whisperTo'>,
    view: ClientView,
  ) => Choice | undefined)[];
  /** These buttons appear between the message field and the Send button. */
  readonly composerButtons?: readonly FunctionComponent<ComposerProps>[];

  /** Custom renderers, as for a poll. The first whose `takes` accepts a message is rendered in place of its text. */
  readonly messageBodies?: readonly MessageBody[];
  /** These labels appear in the line above the body of a message. */
  readonly messageLabels?: readonly MessageLabel[];
  /** These components appear below the body of each message. */
  readonly messageParts?: readonly FunctionComponent<MessageProps>[];
  /** These components appear in a reply's quote, before the quoted text. */
  readonly quoteParts?: readonly FunctionComponent<{ readonly entryId: Id }>[];
  /** These components appear in the dialog with the details of a message. */
  readonly messageDetails?: readonly FunctionComponent<Pick<MessageProps, 'entry'>>[];
  /** These actions appear in the menu of a message. */
  readonly messageActions?: readonly MessageAction[];

  /**
   * These components, such as the list of members, appear at the top of a pool's details pane, followed by a row of
   * `detailButtons`. Neither is shown for "My devices".
   */
  readonly detailControls?: readonly FunctionComponent<PoolProps>[];
  readonly detailButtons?: readonly FunctionComponent<PoolProps>[];
  /** These sections appear below the buttons of the details pane. Wrap a list of unlimited length in `atEnd`. */
  readonly detailSections?: readonly FunctionComponent<DetailProps>[];
  /** These components appear in the invite dialog, and offer other ways to add people. */
  readonly inviteChoices?: readonly FunctionComponent<PoolProps>[];
  /** These buttons appear in the list of members, beside every member except the person. */
  readonly memberButtons?: readonly FunctionComponent<MemberProps>[];
  /** These sections appear in the details pane of "My devices". */
  readonly ownDetailSections?: readonly FunctionComponent<DetailProps>[];
}

export interface PoolProps {
  readonly pool: PoolView;
}

export interface MemberProps {
  readonly poolId: Id;
  readonly member: MemberView;
}

export interface PoolsProps {
  /** "My devices" is the first pool in the list. */
  readonly pools: readonly PoolView[];
}

export interface DialogProps extends PoolsProps {
  /** The pool that is open. */
  readonly pool: PoolView | undefined;
  /** The ID in `?dialog=NAME/ID`. */
  readonly id: string | undefined;
  readonly draftOf: (poolId: Id) => Draft;
  readonly outbox: Outbox;
  readonly onClose: () => void;
}

export interface SettingsRow {
  readonly dialog: string;
  readonly Icon: LucideIcon;
  label(): string;
  /** Returns a few words that describe what the row's dialog contains. */
  hint(view: ClientView): string;
  /** Without this method, the row is always shown. */
  isOffered?(view: ClientView): boolean;
}

export interface ListProps extends PoolProps, Pick<ActionDeps, 'tell'> {
  /** The messages in the list, oldest first, without the hidden messages. */
  readonly messages: readonly Message[];
}

export interface ComposerProps extends PoolProps {
  readonly draft: Draft;
  readonly outbox: Outbox;
  /** True while nothing new can be sent, for example during an edit. */
  readonly disabled: boolean;
}

export interface DetailProps extends PoolProps {
  /** Scrolls to an entry in the conversation. */
  readonly onShow: (entryId: Id) => void;
}

/** A component gets further data about the message's pool from `useMessageContext`. */
export interface MessageProps {
  readonly entry: Message;
  /** The `tabIndex` for each control. Only one message has tab stops; otherwise Tab would lead through the whole history. */
  readonly tabIndex: number;
}

export interface MessageLabel {
  readonly name: string;
  readonly Icon: LucideIcon;
  /** Returns undefined if the message does not have this label. */
  text(entry: Message): string | undefined;
}

export interface MessageBody {
  takes(entry: Message): boolean;
  readonly Body: FunctionComponent<MessageBodyProps>;
}

export interface MessageBodyProps extends MessageProps {
  /** Shows the time of the message and, for the person's own message, its delivery status. */
  readonly mark: ReactNode;
  /** The default rendering of the message's text, including `mark`. The value is undefined for a file. */
  readonly text: ReactNode;
}

export interface MessageAction {
  /** The name must be unique among all features. A message's components run the action by this name. */
  readonly name: string;
  readonly Icon: LucideIcon;
  label(entry: Message): string;
  /** The engine checks the permission again when the action runs. */
  isAllowed(entry: Message, rights: MessageRights): boolean;
  run(entry: Message, deps: ActionDeps): void;
  /** If true, the action also has a button beside the message while the mouse is over it. */
  readonly isInBar?: boolean;
  /** If true, the action is seldom needed, and the menu lists it under "More". */
  readonly isRare?: boolean;
  /** This component is shown at the top of the menu while the action is allowed. */
  readonly InMenu?: FunctionComponent<{ readonly entry: Message }>;
}

export interface MessageRights extends PoolRights {
  readonly userId: Id;
  /** `this`: the message is in "My devices". `other`: it is in another pool. `none`: "My devices" does not exist yet. */
  readonly ownPool: 'this' | 'other' | 'none';
}

export interface PopupProps {
  readonly entry: Message;
  /** The bounds of the button that opened the popup. */
  readonly beside: DOMRect | undefined;
  readonly onClose: () => void;
}

/** What a message action needs from the shell. */
export interface ActionDeps {
  readonly rockpool: Rockpool;
  readonly blobs: AppServices['blobs'];
  readonly poolId: Id;
  readonly draft: Draft;
  /**
   * Shows a notice. A `good` or `bad` notice disappears after some seconds. An `info` notice is for running work, and
   * stays until the next notice.
   */
  tell(tone: Notice['tone'], text: string): void;
  /** Resolves to whether the action succeeded, and shows the error if it failed. */
  succeeds(action: Promise<ActionResult<unknown>>): Promise<boolean>;
  /** Shows a popup or dialog for the message. It closes when the message is gone. */
  open(Popup: FunctionComponent<PopupProps>): void;
  /** Changes the draft, and moves the focus to the message field. */
  compose(change: () => void): void;
  openDialog(name: string): void;
}

export type Slots = Required<Feature>;

const lateParts = new WeakSet<object>();

/** Makes a component appear after the components of all other features in its slot. */
export function atEnd<Part extends object>(part: Part): Part {
  lateParts.add(part);
  return part;
}

/** Throws if two features have a dialog or a message action of the same name. */
export function collectSlots(features: readonly Feature[]): Slots {
  const dialogs = features.flatMap((feature) => Object.entries(feature.dialogs ?? {}));
  const all = <Name extends Exclude<keyof Feature, 'dialogs'>>(name: Name) =>
    features
      .flatMap((feature): readonly object[] => feature[name] ?? [])
      .sort(
        (a, b) => Number(lateParts.has(a)) - Number(lateParts.has(b)),
      ) as unknown as Slots[Name];
  refuseDuplicates(
    'dialog',
    dialogs.map(([name]) => name),
  );
  refuseDuplicates(
    'message action',
    all('messageActions').map(({ name }) => name),
  );
  return {
    dialogs: Object.fromEntries(dialogs),
    poolTraits: all('poolTraits'),
    messageTraits: all('messageTraits'),
    textWords: all('textWords'),
    pageBars: all('pageBars'),
    pageParts: all('pageParts'),
    panels: all('panels'),
    withoutPools: all('withoutPools'),
    railLines: all('railLines'),
    awaitedRows: all('awaitedRows'),
    railButtons: all('railButtons'),
    railRows: all('railRows'),
    railBanners: all('railBanners'),
    railFoot: all('railFoot'),
    settings: all('settings'),
    advancedSettings: all('advancedSettings'),
    poolSettings: all('poolSettings'),
    poolButtons: all('poolButtons'),
    callLines: all('callLines'),
    addChoices: all('addChoices'),
    poolBars: all('poolBars'),
    listParts: all('listParts'),
    poolBanners: all('poolBanners'),
    composerButtons: all('composerButtons'),
    messageBodies: all('messageBodies'),
    messageLabels: all('messageLabels'),
    messageParts: all('messageParts'),
    quoteParts: all('quoteParts'),
    messageDetails: all('messageDetails'),
    messageActions: all('messageActions'),
    detailSections: all('detailSections'),
    inviteChoices: all('inviteChoices'),
    memberButtons: all('memberButtons'),
    detailButtons: all('detailButtons'),
    detailControls: all('detailControls'),
    ownDetailSections: all('ownDetailSections'),
  };
}

function refuseDuplicates(kind: string, names: readonly string[]): void {
  const twice = names.find((name, at) => names.indexOf(name) !== at);
  if (twice !== undefined) throw new Error(`two features have the ${kind} "${twice}"`);
}
