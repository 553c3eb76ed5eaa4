/** Compares the route whose handler has a piece of code with the requests that a suite sends. */
import { IMPORTS } from '../../../semantic/reach.ts';
import { valuesOf } from '../../../semantic/resolution/definitions.ts';
import { sourceOf } from '../../../semantic/sources.ts';
import { constantTextOf, evaluateString } from '../../../semantic/strings/evaluate.ts';
import {
  calledOn,
  calleeName,
  classOf,
  functionOf,
  functionsAround,
  isCallOf,
  stringValue,
} from '../../../semantic/syntax/ast.ts';
import type { CallExpression, FunctionNode, Node } from '../../../support/types.ts';
import { callsIn } from './frameworks.ts';
import { nodesNamed } from './stubs.ts';
import type { Suite } from './suite.ts';

interface Route {
  readonly method: string;
  /** The end of its path. An application may mount it below any prefix. */
  readonly segments: readonly string[];
}

const METHODS = ['delete', 'get', 'patch', 'post', 'put'];

const segmentsOf = (path: string): string[] => path.split('/').filter(Boolean);

const isFrom = (node: Node | null, name: string): boolean =>
  !!node && valuesOf(node, IMPORTS).some((one) => one.kind === 'package' && one.name === name);

/** The route of `app.post('/orders', …)`, if the node is one of its handlers or lies in one. */
export function findRegisteredRoute(node: Node): Route | null {
  const call = [node, ...functionsAround(node)]
    .flatMap(({ parent }) => (parent?.type === 'CallExpression' ? parent : []))
    .find((one) => isCallOf(one, METHODS));
  // In a function, a call of this form may also send a request.
  if (!call || (functionOf(call) && !isFrom(calledOn(call), 'express'))) return null;
  const path = stringValue(call.arguments[0]);
  return path?.startsWith('/') ? { method: calleeName(call) ?? '', segments: segmentsOf(path) } : null;
}

/** Decorators by which NestJS calls a method without a request. */
const OTHER_TRIGGERS = /^(?:Cron|Interval|Timeout|On\w+|\w+Pattern|All)$/;

/** The route of a NestJS controller's method. */
export function findControllerRoute(fn: FunctionNode): Route | null {
  const decoratorsOf = (node: Node | null): CallExpression[] =>
    ((node && 'decorators' in node ? node.decorators : null) ?? []).flatMap(({ expression }) =>
      expression.type === 'CallExpression' ? expression : [],
    );
  const nameOf = (decorator: CallExpression): string => calleeName(decorator) ?? '';
  const own = decoratorsOf(fn.parent);
  const [verb, another] = own.filter((one) => METHODS.includes(nameOf(one).toLowerCase()));
  const controller = decoratorsOf(classOf(fn)).find((one) => isCallOf(one, ['Controller']));
  if (!verb || another || !controller || !isFrom(verb.callee, '@nestjs/common')) return null;
  const paths = [controller, verb].map(({ arguments: [path] }) => (path ? constantTextOf(path) : ''));
  if (paths.includes(null) || own.some((one) => OTHER_TRIGGERS.test(nameOf(one)))) return null;
  return { method: nameOf(verb).toLowerCase(), segments: segmentsOf(paths.join('/')) };
}

/** Stands for a part of a request's path that is computed. */
const HOLE = '\0';

/** Null unless the path starts with text that is spelled out. */
function findPath({ arguments: [url] }: CallExpression): string | null {
  const parts = url ? evaluateString(url) : [];
  const path = parts.map((part) => ('text' in part ? part.text : HOLE)).join('');
  return path === '' || path.startsWith(HOLE) ? null : path.replace(/\?.*/s, '');
}

/** @param fitsHole whether a computed segment counts as any word */
function endsIn(path: string, { segments }: Route, { fitsHole }: { fitsHole: boolean }): boolean {
  const sent = segmentsOf(path).toReversed();
  return segments.toReversed().every((segment, index) => {
    const other = sent[index];
    return !!other && (!/^[\w.-]+$/.test(segment) || other === segment || (fitsHole && other.includes(HOLE)));
  });
}

const listRequests = ({ programs }: Suite, { method }: Route): CallExpression[] =>
  programs.flatMap(callsIn).filter((call) => calleeName(call) === method);

/** True if the suite spells out the path of each request, and never that of the route. */
export function isNeverRequested(suite: Suite, route: Route | null): boolean {
  if (!route || nodesNamed(suite, 'supertest').length === 0) return false;
  const isUnmentioned = (segment: string): boolean =>
    /^[\w-]+$/.test(segment) && !suite.programs.some((program) => sourceOf(program).text.includes(segment));
  return (
    route.segments.some(isUnmentioned) &&
    listRequests(suite, route)
      .map(findPath)
      .every((path) => path !== null && !endsIn(path, route, { fitsHole: true }))
  );
}

export function listRequestsFor(suite: Suite, route: Route | null): CallExpression[] {
  const isForRoute = (path: string | null): boolean =>
    !!route && !!path?.startsWith('/') && endsIn(path, route, { fitsHole: false });
  return route ? listRequests(suite, route).filter((call) => isForRoute(findPath(call))) : [];
}
