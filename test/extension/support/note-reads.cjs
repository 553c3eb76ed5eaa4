// Loaded into the server before its own code: notes each folder that is listed and each file that is read, in the file NOTED.
const fs = require('node:fs');

const NAMES = [
  'readdir',
  'readdirSync',
  'opendir',
  'opendirSync',
  'open',
  'openSync',
  'readFile',
  'readFileSync',
];
const noted = fs.openSync(process.env.NOTED, 'a');

for (const holder of [fs, fs.promises]) {
  for (const name of NAMES) {
    const original = holder[name];
    if (!original) continue;
    holder[name] = (path, ...rest) => {
      fs.writeSync(noted, `${path}\n`);
      return original.call(holder, path, ...rest);
    };
  }
}
