// The sections of docs/reference/json.md, and what each event means. The page is refused unless the events here are
// exactly those that the files print.

export interface Section {
  readonly title: string;
  /** The source files that print its events. */
  readonly files: RegExp;
  readonly about?: string;
  /** What each event means, by its name. Server commands have none, because their JSON has no field `event`. */
  readonly events?: Readonly<Record<string, string>>;
}

export const INTRODUCTION = `# JSON output

With \`--json\`, a command prints one JSON object on each line of standard output. For the commands of a device, the field
\`event\` says what the object is. The [library](../programming/library.md) returns the same objects. Later versions may add
events and fields, so ignore those that you do not know.

Sizes are in bytes, and times are in milliseconds since 1970. \`entry\` is the id of a message or file, and \`shortId\` is its
short form. A field with \`?\` may be missing. Names such as \`Named\` stand for the [objects](#objects) at the end of the page,
and \`...\` includes the fields of one. A comment is about the line below it.

\`npm run reference\` generates the page from the types in the source.`;

export const LIBRARY_RESULTS = ['Sent', 'Pool', 'Member', 'Invite', 'FileLink', 'BroadcastStatus'];

export const OBJECTS = `## Objects

Most of these are parts of the events above. These are results of the library's calls:
${LIBRARY_RESULTS.map((it) => `\`${it}\``).join(', ')}.`;

/** An event whose meaning says this is shown without its fields. */
export const SAME_FIELDS = 'has the same fields as';

const ofServer = (name: string, about: string, title = name): Section => ({
  title: `rockpool ${title}`,
  files: new RegExp(`^server/src/cli/${name}-command`),
  about,
});

export const SECTIONS: readonly Section[] = [
  {
    title: 'Failures',
    files: /cli\/with-agent/,
    events: {
      failed: 'Any command of a device can end with this. The page of errors lists the codes.',
    },
  },
  {
    title: 'Events of pools',
    files: /messages\/messages-command/,
    about:
      '`rockpool messages` prints these, and the library yields them. In an event about a message, `from`, `entry` and `timeMs`\ndescribe the message. `rockpool search` prints only `message` and `file`.',
    events: {
      message:
        'Somebody has written a text. A poll is a text too, with the question and the numbered options in `text`.',
      file: 'Somebody offers a file or folder.',
      edited: 'A text has a new version.',
      received: 'A file is complete on this device.',
      reacted: 'Somebody has added or removed a reaction.',
      poll: 'The votes of a poll have changed, or it was closed.',
      retracted: 'A message was deleted.',
      joined: 'Somebody has become a member.',
      membership: 'A member has left or was removed, has become an owner, or is no owner any more.',
      renamed: 'A member has taken a new name.',
      setting: 'A rule or the name of the pool has changed, or whether a member is silenced.',
      unreadable: 'A member has written something that only a newer version can show.',
    },
  },
  {
    title: 'rockpool agent',
    files:
      /cli\/(json-screen|agent-command)|features\/(doctor|files|nearby|paid-access|pools)\/service|files\/receive-into/,
    about:
      'The agent prints the [events of pools](#events-of-pools) and those below. Its `file` has `onRequest: true` if the file comes\nonly with `rockpool receive` or `rockpool files get`.',
    events: {
      code: 'Show this code, with which the person adds the device. A new one replaces it.',
      digits:
        'Show these digits, and write the line {"same":true} or {"same":false} to standard input.',
      answered: 'The digits are compared on the device that has scanned the code.',
      paperKey:
        'The paper key of the account that is about to be made with an invite link. Keep it, because the agent does not.',
      inviteUnused:
        'The agent has an account, and runs on without the invite link that it was started with.',
      linked: 'The device belongs to this account now.',
      mode: 'This comes first if the agent is always on or has a disk limit.',
      status:
        'The state has changed. `refused` is `CLIENT_OUTDATED` or `SERVERS_OUTDATED` while the servers speak another version. `cannotConnect` says why no other device can be reached, `signInWarning` that the device will be signed out, and `copyWarning` that a copy of it runs. `waitsFor` has the ids that a new device waits for.',
      whisper:
        'A text that only one member may read. It has the same fields as `message`, and another name so that a program which passes on messages does not publish it.',
      progress: 'A file is being downloaded.',
      saved: 'With --receive-into: a file or folder of "My devices" is saved.',
      notSaved:
        'With --receive-into: a file could not be saved. The agent tries again every minute.',
      noRoom: 'A file is not downloaded, because the disk is almost full.',
      cacheFull:
        'The files that this device keeps for its pools exceed the limit of the cache. With `isStopped`, new files come only on request.',
      originalLost:
        'A file that was read in place has changed or is gone. `isUnsent` means that nobody else has it.',
      deleted:
        'A file was deleted for the disk limit. It has only `size` if no pool offers it any more.',
      skipped:
        'A file is not downloaded, because it does not fit into the disk limit. `lastCopyBytes` is what last copies take of it.',
      overLimit: 'The disk limit is exceeded, and nothing more can be deleted.',
      offering:
        'With --for-everybody: the agent offers to keep pools. It has `refusal` if the servers do not accept that.',
      keeping: 'With --for-everybody: the agent has joined a pool.',
      notJoined: 'With --for-everybody: the agent could not join a pool.',
      abandoned: 'With --for-everybody: the agent has left a pool in which it was the last member.',
      unreachable: 'A device of a member cannot be reached.',
      reached:
        "It can be reached again, so `code`, `reason` and `help` are missing. `through` is the member's device that relays.",
      accessEnded: 'The agent has removed somebody who came with `pools invite --until`.',
      report: 'A device has broken the rules. Owners get each report once after each start.',
      warning:
        'A pool has two histories, its servers are behind, or it has data that only a newer version can read.',
      nearby: 'One of your devices on this network has handed something over, or has failed to.',
      expired: 'The device was signed in until then, and has to be added again.',
      signedOut: 'The result of --sign-out.',
      stopped: 'The agent has stopped.',
    },
  },
  {
    title: 'rockpool devices',
    files: /own-devices\/devices-command/,
    events: {
      device: 'One of your devices.',
      renamed: 'This device has a new name.',
      link: 'Open this link in a browser, where a passkey confirms the change.',
      changed: 'The change is made.',
    },
  },
  {
    title: 'rockpool pools',
    files:
      /pools\/pools-command|mailbox\/mailbox-action|backup\/backup-action|apps\/app-pass-actions/,
    events: {
      pool: 'One of your pools. `new` and `rename` print the short form.',
      members:
        'The result of `show`. `connections` has only the neighbours of this device, and there are at most ten `reports`.',
      joined: 'The result of `join`.',
      left: 'The result of `leave`.',
      chat: 'The result of `chat`: the private chat, which is a pool with the name of the other person.',
      invited: 'The result of `invite`.',
      extended: 'The result of `extend`.',
      withdrawn: 'The result of `withdraw`.',
      removed: 'The result of `remove`.',
      silenced: 'The result of `silence` and `unsilence`.',
      role: 'The result of `owner` and `member`.',
      dismissed: 'The result of `dismiss`.',
      kept: 'The result of `keep` and `drop`.',
      keptOnServer: 'The result of --on-server.',
      appPass:
        'A pass of `app-passes`, or the result of `app-pass`, which has the secret in `pass`. `isEnding` means that no node has confirmed its end yet.',
      appPassEnded: 'The result of `end-app-pass`.',
      backup: 'The result of `backup`.',
      mailbox: 'The result of `mailbox`.',
    },
  },
  {
    title: 'rockpool say, reply, forward, react, edit and retract',
    files: /messages\/writing-commands/,
    events: {
      said: 'The agent has stored the text. `devices` counts the other devices that are online, `waitsFor` has the recipients who are not, and `isLeft` means that the text is in the mailbox.',
      delivered: 'The one device that --to names has the text.',
      forwarded: 'The copy that `forward` has made.',
      reacted: 'The result of `react`.',
      edited: 'The result of `edit`.',
      retracted: 'The result of `retract`.',
    },
  },
  {
    title: 'rockpool polls',
    files: /polls\/polls-command/,
    events: {
      poll: 'The poll after the action. It has the same fields as `poll` among the events of pools.',
    },
  },
  {
    title: 'rockpool events',
    files: /events\/events-command/,
    events: {
      date: 'A coming date, from `list`.',
      planned: 'The event after any other action.',
    },
  },
  {
    title: 'rockpool send',
    files: /files\/file-sender/,
    about: '`file` is the path that you have given.',
    events: {
      offered:
        '`files` counts the files of a folder. `isEarlier` means that it was offered before, and `onRequest` that others have to ask for it unless they have raised their limit.',
      skipped: 'This path inside a folder is left out.',
      noRoom: 'A device of this person has too little free space.',
      originalLost: 'The file has changed or is gone before it was delivered.',
      delivered:
        '`devices` counts those of other people that have it, or your own if nobody else is in the pool.',
      leftInMailbox: 'The file is in the mailbox.',
    },
  },
  {
    title: 'rockpool receive',
    files: /files\/file-saver/,
    events: { saved: 'A file or folder is saved. `rockpool files save` prints this too.' },
  },
  {
    title: 'rockpool files',
    files: /files\/files-/,
    events: {
      file: 'One file or folder of the list.',
      member: 'One path of a folder, from `list ID`.',
      requested: 'The result of `get --no-wait`.',
      received: 'The result of `get`.',
      paused: 'The result of `pause`.',
      deleted: 'The result of `delete`.',
      kept: 'The result of `keep`.',
      notKept: 'The result of `keep --remove`.',
      retracted: 'The result of `retract`.',
      shown: 'The result of `show`.',
      transfer: 'One line of `history`.',
      cache: 'The result of `cache`.',
      lastCopy: 'One for each file of `cache --last-copies`, the oldest first.',
      link: 'The result of `link`, or one line of `links`.',
      unlinked: 'The result of `unlink`.',
    },
  },
  {
    title: 'rockpool folders',
    files: /shared-folders\/folders-command/,
    about:
      'The status of a folder consists of the first six events. `get`, `wait`, `scan`, `pause`, `resume`, `move` and `set` print\nit too. The page on shared folders explains each [`state`](../using/folder-commands.md#states).',
    events: {
      folder:
        'A shared folder. `list`, `share` and `join` print this too. One that is only offered lacks `path` and the fields after it.',
      counts: 'What this device has and lacks.',
      problem:
        'A path that is not up to date. `reason` is changing, blocked, unavailable, diskFull, unsupported, inUse, binFull, or a system error such as EACCES.',
      conflict: 'The path of a conflict copy.',
      unshared: 'A path that was changed on a device that only reads.',
      device: 'Another device of the folder.',
      path: 'One line of `list FOLDER`.',
      change: 'One line of `changes`.',
      version: 'One line of `versions`.',
      restored:
        "`restore` has brought a file back from this device's bin. `hasLater` means that there was a later version, which no connected device has.",
      rewound: 'A path that `give-up`, or any other `restore`, has changed.',
      freed: 'The result of `free`.',
      left: 'The result of `leave`.',
    },
  },
  {
    title: 'rockpool nearby',
    files: /nearby\/nearby-/,
    events: {
      found: 'A receiver on this network.',
      waiting: '`receive` waits for a sender.',
      digits: 'Both sides compare these digits. Answer with y or n on standard input.',
      offer: 'What the sender offers.',
      text: 'A text has arrived.',
      saved: 'A file or folder is saved.',
      ended: 'A transfer from this sender has failed.',
      skipped: 'This path inside a folder is not sent.',
      delivered: 'The receiver has it.',
      nearby: 'The result of `on` and `off`.',
    },
  },
  {
    title: 'rockpool broadcast',
    files: /broadcasts\/broadcast-command/,
    events: {
      broadcasting: 'The broadcast has begun.',
      listeners: 'The number of listeners has changed.',
      warning:
        'Key frames are over four seconds apart, a picture over 1 MiB was left out, or listeners do not keep up. Each warning comes once.',
      ended: 'The broadcast has ended.',
    },
  },
  {
    title: 'rockpool export and import',
    files: /archive\/commands/,
    events: { exported: 'The result of `export`.', imported: 'The result of `import`.' },
  },
  {
    title: 'rockpool import-chat',
    files: /moving-in\/import-chat-command/,
    events: {
      chatPreview: 'What the export has. With `isHidden`, whoever joins later will not see it.',
      chatImported: 'The chat is in the pool. With `isEarlier`, it was there already.',
    },
  },
  {
    title: 'rockpool limits',
    files: /limits\/limits-command/,
    events: { limits: 'The limits in force. `pause` says why transfers wait now.' },
  },
  {
    title: 'rockpool relaying',
    files: /relaying\/relaying-command/,
    events: { relaying: 'What this device passes on for others.' },
  },
  {
    title: 'rockpool status and doctor on a device',
    files: /doctor\/(status-command|network-report|web-client-report)/,
    events: {
      agent: 'The result of `status --agent`.',
      network: 'The result of `doctor --network`.',
      webClient: 'The result of `doctor URL`.',
    },
  },
  ofServer('status', 'The state of the cluster, as this node sees it.', 'status on a server'),
  ofServer('doctor', 'The findings of all checks.', 'doctor on a server'),
  ofServer('config', 'The settings in force.'),
  ofServer('upgrade', 'The versions and levels of the nodes.'),
  {
    ...ofServer(
      'accounts',
      'The list has one line for each account, and `settings` prints one object.',
    ),
    files: /^server\/src\/cli\/account(-list|s-command)/,
  },
  ofServer('audit', 'Each entry of the audit log is one line.'),
  ofServer('branches', 'The chains that have several continuations after a restore.'),
];
