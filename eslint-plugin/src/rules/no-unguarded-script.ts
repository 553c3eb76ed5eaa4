import { defineRule, type Message } from './define-rule.ts';
import { findingsInFile } from '../locks/lua-findings.ts';
import { effectName, isBuilt, keyName, type ScriptEffect } from 'lockproof-engine/lua';
import { quote } from './messages.ts';
import { locateInLuaFile, unguardedEffects } from '../locks/scripts.ts';
import type { Texts } from '../support/text.ts';

const EFFECTS: Texts<ReturnType<typeof effectName>> = {
  deletes: { en: 'deletes', zh: '删除' },
  extends: { en: 'extends', zh: '延长' },
  overwrites: { en: 'overwrites', zh: '覆盖' },
};

const describe = (effect: ScriptEffect): Message<'builtKey' | 'unguardedScript'> => ({
  range: effect.range,
  messageId: isBuilt(effect) ? 'builtKey' : 'unguardedScript',
  data: { command: effect.command, key: quote(keyName(effect)), effect: EFFECTS[effectName(effect)] },
});

export default defineRule({
  name: 'no-unguarded-script',
  description: {
    en: 'disallow Lua lock scripts that delete or extend without comparing the owner',
    zh: '禁止不比较持有者就删除或续期的 Lua 锁脚本',
  },
  preset: 'recommended',
  fix: 'fix',
  messages: {
    unguardedScript: {
      en: "This script runs {{command}} on {{key}} without checking who owns it: if request A has lost the lock to B, A {{effect}} B's lock.",
      zh: '这段脚本没有校验持有者就对 {{key}} 执行 {{command}}：如果请求 A 的锁已经丢失并归 B 所有，A 会{{effect}} B 的锁。',
    },
    builtKey: {
      en: "This script runs {{command}} on {{key}} without checking who owns it, so A {{effect}} B's lock. The key is not in KEYS, so a Cluster may misroute it.",
      zh: '这段脚本没有校验持有者就对 {{key}} 执行 {{command}}，所以 A 会{{effect}} B 的锁。而且键是在脚本里拼出来的，没有通过 KEYS 传入，集群可能在错误的节点上执行它。',
    },
  },
  check({ file, locks, report }) {
    for (const { node, range, effect, lock, command } of unguardedEffects(file.facts(), locks)) {
      const luaCause = command.sent ? locateInLuaFile(command.sent, effect.range) : null;
      report({ ...describe(effect), node, range, lock: lock ?? undefined, luaCause });
    }
  },
  checkLua: (text, filename) => findingsInFile(text, filename).map(describe),
});
