import { expect, it } from '@jest/globals';
import { unneededFiles } from './unneeded-files.ts';

const ofLedger = ['dist/ledger.js', 'dist/ledger.js.map', 'dist/lib/book.js'];

it.each([
  ["import './shared.js'; emit('ledger.book')", '', ofLedger],
  ["import './lib/book.js'", '', ofLedger.slice(0, 2)],
  ["require('./lib')", '', ofLedger.slice(0, 2)],
  [`import(\`./lib/$\{name}.js\`)`, '', ofLedger.slice(0, 2)],
  ["new Worker(join(import.meta.dirname, 'lib', 'book.js'))", '', ofLedger.slice(0, 2)],
  ['', "import './ledger.js'", []],
])(
  "a service with %j, beside a plugin with %j, lacks only what the other service's entry alone needs",
  (text, plugin, lacks) => {
    const files = {
      'dist/service.js': `import './shared.js'; ${text}`,
      'dist/shared.js': '',
      'dist/plugin.js': plugin,
      'dist/ledger.js': "import './shared.js'; import './lib/book.js'",
      'dist/ledger.js.map': '{}',
      'dist/lib/book.js': "import '../shared.js'",
    };
    expect(unneededFiles(new Map(Object.entries(files)), 'dist/service.js', ['dist/ledger.js'])).toEqual(lacks);
  },
);
