import './window.css';

const command = (words: string) => (
  <code className="window-command" dir="ltr">
    {words}
  </code>
);

/** The commands that the texts of the window name. */
export const COMMANDS = {
  open: command('rockpool open'),
  quit: command('rockpool open --quit'),
  signOut: command('rockpool agent --sign-out'),
  exportPools: command('rockpool export'),
  importPools: command('rockpool import'),
};
