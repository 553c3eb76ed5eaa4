/** A call that fails in a `finally`, before the release, is an exit. */
import { describe } from 'vitest';
import type { Files } from '../../support/project.ts';
import { ACQUIRE, judgeEach, project } from './judge.ts';

const TIDY = `import { rm } from 'node:fs/promises';
export async function tidy(id) { await rm(id); }
export async function tidyQuietly(id) { try { await rm(id); } catch (error) { console.warn(error); } }
export const tidyOrLog = (id) => tidy(id).catch(console.warn);`;

function before(cleanUp: string): Files {
  const files = project(
    `try { await load(id); } finally {
    ${cleanUp}
    await free(key, token); }`,
    undefined,
    ACQUIRE,
  );
  const imports =
    "import { tidy, tidyOrLog, tidyQuietly } from './tidy.js'; import { rm } from 'node:fs/promises';";
  return { ...files, 'ship.js': `${imports} ${files['ship.js']}`, 'tidy.js': TIDY };
}

const LEAKS = 'wrong; exits refuted by throwsLocked ship.js:6';

describe('a finally that waits before its release', () => {
  judgeEach({
    'leaks after a callback': [before('await order();'), LEAKS],
    'leaks after an optional hook': [before('await order.hooks.onDone?.(id);'), LEAKS],
    'leaks after a hook that an accessor provides': [
      before('if (order.getHook()) await order.getHook()();'),
      LEAKS,
    ],
    'leaks after a function of the project': [before('await tidy(id);'), LEAKS],
    'passes if the hook is caught': [before('await order.onDone().catch(console.warn);'), 'pass'],
    'passes if the hook is in a try': [before('try { await order.onDone(); } catch {}'), 'pass'],
    'passes if the function catches its errors': [before('await tidyQuietly(id);'), 'pass'],
    'passes if the function returns a caught promise': [before('await tidyOrLog(id);'), 'pass'],
    'passes after a logger': [before("await order.logger.info('done');"), 'pass'],
    'passes if nothing waits for the hook': [before('void order.onDone();'), /^pass/],
    "assumes that a package's clean-up succeeds": [
      before('await rm(id);'),
      'pass; exits assumes cleanUpSucceeds',
    ],
    'passes if an inner finally releases': [
      project(
        'try { await load(id); } finally { try { await order.onDone(); } finally { await free(key, token); } }',
      ),
      'pass',
    ],
    'passes if the hook follows the release': [
      project('try { await load(id); } finally { await free(key, token); await order.onDone(); }'),
      'pass',
    ],
  });
});

describe('work of another file, without a finally', () => {
  const working = (body: string): Files => {
    const files = project('await notify(id); await free(key, token);');
    return {
      ...files,
      'ship.js': `import { notify } from './mail.js'; ${files['ship.js']}`,
      'mail.js': `import { post } from 'mailbox';\nexport async function notify(id) { ${body} }`,
    };
  };
  const THROWS = /^wrong; exits refuted by throwsLocked/;
  judgeEach({
    'passes if it only logs its errors': [
      working('try { await post(id); } catch (error) { console.error(error); }'),
      'pass',
    ],
    'passes if it returns a flag': [
      working('const to = id; try { await post(to); return true; } catch { return false; }'),
      'pass',
    ],
    'leaks if it throws again': [working('try { await post(id); } catch (error) { throw error; }'), THROWS],
    'leaks if it returns a promise': [
      working('try { const sent = post(id); return sent; } catch {}'),
      THROWS,
    ],
    'leaks if it parses before its try': [
      working('const to = JSON.parse(id); try { await post(to); } catch {}'),
      THROWS,
    ],
    'leaks if its catch waits': [working('try { await post(id); } catch { await post(0); }'), THROWS],
  });
});
