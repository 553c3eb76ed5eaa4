/** The repairs of the code around a lock's commands: where the work stops, and where the release stands. */
import type { Finding } from '../../project/records.js';
import { isScript } from '../../workspace/languages.js';
import { writeImport } from './code.js';
import { writeDisableComment, type Step, type Subject } from './step.js';

const WORK = '…';

/** Null where only a sentence can be given: in another language, and for code that is too long to quote. */
const inJavaScript = (
  { path }: Finding,
  quoted: string | null | undefined,
  write: (code: string) => string[],
) => (isScript(path) && quoted ? { lines: write(quoted).flatMap((line) => line.split('\n')) } : null);

export function stopWhenRefused({ findings: [finding] }: Subject): Step[] {
  const { written, counterpart } = finding;
  const { command, text } = written ?? {};
  // Only a command's reply is known to be falsy after a refusal. A helper may return an object.
  const isCommand = [command, command?.wrapperCall].some(
    (call) => call?.path === finding.path && call.range[0] === finding.range[0],
  );
  const stop = "throw new Error('The lock is busy');";
  if (isCommand && written?.isDropped && !command?.hasCallback && !command?.isScript)
    return [
      {
        text: { en: 'Test the reply, and throw or return.', zh: '检查返回值，然后抛出异常或返回。' },
        places: [finding],
        code: inJavaScript(finding, text, (call) => [
          `const acquired = await ${call};`,
          `if (!acquired) ${stop}`,
        ]),
      },
    ];
  return [
    {
      text: {
        en: 'Throw or return before a refused request gets to the work: where the result shows the refusal, or after the last retry.',
        zh: '在加锁失败的请求执行到业务之前抛出异常或返回：写在结果表明加锁被拒绝的分支里，或最后一次重试之后。',
      },
      places: [counterpart ?? finding],
      code: inJavaScript(finding, stop, (line) => [line]),
    },
  ];
}

export function releaseOnEveryExit(subject: Subject): Step[] {
  const { findings, writerAt } = subject;
  const [finding] = findings;
  const writer = writerAt(finding);
  const { acquire, release } = finding.written ?? {};
  const work = `${writer.comment} ${WORK}`;
  return [
    {
      text: {
        en: 'Start the guarded block directly after the acquire has succeeded, and put all the work at `…`.',
        zh: '加锁成功后立即进入受保护的代码块，并把全部工作放到 `…` 处。',
      },
      places: [acquire],
      code: release?.text ? writer.always(work, release.text) : null,
    },
    {
      text: {
        en: 'Remove the releases that this replaces. If a path is meant to keep the lock, leave its code as it is, and write this above its reported line instead.',
        zh: '删掉被它取代的那些释放。如果某条路径有意保留锁，请保持它的代码不变，改为在被报告的行上方写这条注释。',
      },
      places: [release],
      code: writeDisableComment(subject),
    },
  ];
}

export function releaseAfterCommit({ findings: [finding], writerAt }: Subject): Step[] {
  const writer = writerAt(finding);
  const { written, counterpart } = finding;
  const release = written?.release?.text;
  return [
    {
      text: {
        en: 'Put the whole transaction, with its commit, at `…`. If a decorator starts it, move the work and the decorator to a new method, and call that there. If the transaction takes several locks, collect their keys and tokens, skip the acquire of a key that the request holds already, and release them all at the end.',
        zh: '把整个事务连同提交放到 `…` 处。如果事务由装饰器开启，请把工作和装饰器移到新方法里，再在那里调用它。如果事务要拿多把锁，请收集它们的键和令牌，本请求已持有的键不再加锁，最后一并释放。',
      },
      places: [counterpart, finding],
      code: release ? writer.always(`${writer.comment} ${WORK}`, release) : null,
    },
  ];
}

export function stopOnLoss({ findings: [finding], lifetime }: Subject): Step[] {
  const { command, text } = finding.written ?? {};
  const renewal = command?.hasCallback ? null : text;
  if (lifetime === 'leadership')
    return [
      {
        text: {
          en: 'Test the reply of the renewal, which a callback gets as its second argument. If it is 0 or false, stop acting as the leader, as `stepDown` would.',
          zh: '检查续期的返回值，回调函数的第二个参数就是它。如果是 0 或 false，请停止主节点的工作，`stepDown` 代表这一步。',
        },
        places: [finding],
        code: inJavaScript(finding, renewal, (call) => [`if (!(await ${call})) stepDown();`]),
      },
    ];
  return [
    {
      text: {
        en: 'Give each acquire a signal that its renewal and its work can both reach.',
        zh: '为每次加锁准备一个信号，续期代码和工作代码都要能访问它。',
      },
      places: [finding.written?.acquire],
      code: inJavaScript(finding, renewal, () => ['const lost = new AbortController();']),
    },
    {
      text: {
        en: 'Abort it when a renewal fails, and wherever else the timer finds the lock gone or catches an error.',
        zh: '续期失败时触发它；定时器在其他地方发现锁已不在或捕获到错误时，也都要触发它。',
      },
      places: [finding],
      code: inJavaScript(finding, renewal, (call) => [`if (!(await ${call})) lost.abort();`]),
    },
    {
      text: {
        en: 'In the work, test it before the first write that cannot be undone. A later test would leave the work half done.',
        zh: '在工作代码里，在第一次无法撤销的写入之前检查它。在那之后检查会让工作只完成一半。',
      },
      code: inJavaScript(finding, renewal, () => ['lost.signal.throwIfAborted();']),
    },
  ];
}

export function renewDuringWork({ findings: [finding], locks: [lock] }: Subject): Step[] {
  const acquire = lock?.written.find(({ stored }) => stored);
  const client = acquire?.path === finding.path ? acquire.client : null;
  const key = acquire?.path === finding.path && !acquire.caller ? acquire.key : null;
  return [
    {
      text: {
        en: 'Replace the acquire and the release by `withLock` of the lockproof package, and put the work at `…`. It also takes a list of keys. It throws `LockBusyError` while the lock is busy.',
        zh: '用 lockproof 包的 `withLock` 取代加锁和释放，并把工作放到 `…` 处。它也接受一组键。锁被占用时，它会抛出 `LockBusyError`。',
      },
      places: [finding.written?.acquire ?? finding],
      code: {
        header: [writeImport('withLock', 'lockproof', !!finding.written?.style.isCommonJs)],
        lines: [
          `await withLock(${client ?? 'redis'}, ${key ?? 'key'}, { ttlMs: ${lock?.ttlMs ?? 'ttlMs'} }, async (lease) => {`,
          `  // ${WORK}`,
          '});',
        ],
      },
    },
    {
      text: {
        en: 'Call `lease.throwIfLost()` just before the first write.',
        zh: '在紧挨着第一次写入之前调用 `lease.throwIfLost()`。',
      },
      places: [finding.counterpart],
    },
  ];
}
