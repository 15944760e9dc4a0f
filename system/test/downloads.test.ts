import t from 'tap';
import { downloadsDirectory } from '../src/downloads.ts';

for (const [line, expected] of [
  ['XDG_DOWNLOAD_DIR="$HOME/Téléchargements"', '/users/ada/Téléchargements'],
  ['XDG_DOWNLOAD_DIR="/mnt/large disk/\\$in"', '/mnt/large disk/$in'],
  ['XDG_DOWNLOAD_DIR="$HOME/"', '/users/ada/Downloads'],
  ['# XDG_DOWNLOAD_DIR="/old"', '/users/ada/Downloads'],
] as const) {
  const env = { XDG_CONFIG_HOME: t.testdir({ 'user-dirs.dirs': `XDG_MUSIC_DIR="/m"\n${line}\n` }) };
  t.equal(await downloadsDirectory(env, '/users/ada'), expected, line);
}
t.equal(await downloadsDirectory({}, '/nobody'), '/nobody/Downloads', 'without settings');
