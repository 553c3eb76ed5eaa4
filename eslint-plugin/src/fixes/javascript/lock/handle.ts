/** Carries the token in the object literal that an acquire helper returns and its release helper receives. */
import { objectProperty } from '../../../semantic/ast.js';
import type { Node } from '../../../support/types.js';
import { valuesOf } from '../../../semantic/definitions.js';
import { activationOf, parametersOf } from '../../../semantic/functions.js';
import { isTypeScript } from '../../../semantic/sources.js';
import { contains } from 'lockproof-engine/syntax';
import { firstCommonStatement, insertBefore } from '../text/edits.js';
import { isAcquire, type Site } from './pairing.js';
import { insertIntoList } from './signatures.js';
import { stringRef, TokenPlan, writeToken } from './token.js';

/** Only in JavaScript: a declared type of the handle would have to change too. */
export function carryInHandle(sites: readonly Site[]): TokenPlan | null {
  const [acquire, another] = sites.filter(isAcquire);
  if (!acquire?.use.value || another || sites.some(({ call }) => isTypeScript(call))) return null;
  const handleOf = (parameter: Node, site: Site): Node | null => {
    const index = site.helper ? parametersOf(site.helper.fn).indexOf(parameter) : -1;
    const passed = site.helper?.callers.flatMap(({ call, partners }) =>
      partners.length > 0 && call.arguments[index]
        ? valuesOf(call.arguments[index]).map(({ node }) => node)
        : [null],
    );
    const [only, other] = new Set(passed);
    return only &&
      other === undefined &&
      only.type === 'ObjectExpression' &&
      contains(activationOf(acquire.call), only)
      ? only
      : null;
  };
  const receivers = sites
    .filter((site) => site !== acquire)
    .map((site) => ({
      site,
      parameter: site.helper?.escape ? undefined : site.helper?.fn.params.find((one) => handleOf(one, site)),
    }));
  const [handle, second] = new Set(
    receivers.map(({ site, parameter }) => (parameter ? handleOf(parameter, site) : null)),
  );
  const statement = handle && firstCommonStatement([acquire.call, handle]);
  if (handle?.type !== 'ObjectExpression' || second !== undefined || !statement?.parent) return null;
  const plan = new TokenPlan();
  const name = plan.names.declare(statement.parent, 'token', 'lockToken');
  if (objectProperty(handle, name)) return null;
  plan.changesValue = true;
  plan.refs.set(acquire.use, stringRef(name));
  plan.edits.push(
    insertBefore(statement, `const ${name} = ${writeToken(plan, acquire.use.value, acquire.use.key)};`),
    insertIntoList(handle.properties, Infinity, name),
  );
  for (const { site, parameter } of receivers) {
    if (parameter?.type === 'ObjectPattern' && plan.names.declare(parameter.parent, name) === name)
      plan.edits.push(insertIntoList(parameter.properties, Infinity, name));
    else if (parameter?.type !== 'Identifier') return null;
    plan.refs.set(site.use, stringRef(parameter.type === 'Identifier' ? `${parameter.name}.${name}` : name));
  }
  return plan;
}
