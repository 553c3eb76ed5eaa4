/** The examples' `@Locked` works in any place among a method's other decorators. */
import * as midway from '@midwayjs/core';
import { Controller, Module, Post, SetMetadata, UseGuards, type CanActivate } from '@nestjs/common';
import { NestFactory, Reflector } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import * as forMidway from 'example-midway/locked.js';
import * as forNest from 'example-nestjs/locked.js';
import { createLocks, Locks } from 'lockproof';
import { expect, onTestFinished, test } from 'vitest';
import { ownRedis } from '../support/redis.ts';

const { redis } = await ownRedis();
const locks = createLocks(redis, { ttlMs: 30_000 });
const KEY = 'refund:lock';

function listOrders<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((first) =>
    listOrders(items.filter((item) => item !== first)).map((rest) => [first, ...rest]),
  );
}

/** Returns a new class whose method has the decorators, from top to bottom. */
function defineRefunds(decorators: MethodDecorator[], { currentLease }: typeof forNest | typeof forMidway) {
  class Refunds {
    async refund(): Promise<string> {
      return (await redis.get(KEY)) === currentLease().token ? 'locked' : 'not locked';
    }
  }
  const { prototype } = Refunds;
  const method = Object.getOwnPropertyDescriptor(prototype, 'refund');
  Object.defineProperty(prototype, 'refund', Reflect.decorate(decorators, prototype, 'refund', method));
  return Refunds;
}

test('a Nest server keeps the route, its guard and its role', async () => {
  const handlerNames = new Set<string>();
  const guard: CanActivate = {
    canActivate(context) {
      handlerNames.add(context.getHandler().name);
      const role = new Reflector().get<string | undefined>('role', context.getHandler());
      return (
        !role || context.switchToHttp().getRequest<{ headers: { role: string } }>().headers.role === role
      );
    },
  };
  const locked = forNest.Locked(() => KEY) as MethodDecorator;
  const orders = listOrders([locked, Post(), UseGuards(guard), SetMetadata('role', 'clerk')]);
  const controllers = orders.map((decorators, index) => {
    const Refunds = defineRefunds(decorators, forNest);
    Controller(String(index))(Refunds);
    return Refunds;
  });
  // eslint-disable-next-line @typescript-eslint/no-extraneous-class -- Nest's modules are empty classes.
  class Shop {}
  Module({ controllers, providers: [{ provide: Locks, useValue: locks }] })(Shop);
  // oxlint-disable-next-line @typescript-eslint/no-unsafe-class-instance-assignment -- Nest declares its options as a class, and takes a literal.
  const app = await NestFactory.create(Shop, new ExpressAdapter(), {
    logger: false,
    abortOnError: false,
    forceCloseConnections: true,
  });
  onTestFinished(() => app.close());
  await app.listen(0, '127.0.0.1');
  const url = await app.getUrl();

  for (const index of orders.keys()) {
    const post = (role: string) => fetch(`${url}/${index}`, { method: 'POST', headers: { role } });
    const [refused, served] = [await post('visitor'), await post('clerk')];
    expect([refused.status, served.status, await served.text()]).toEqual([403, 201, 'locked']);
  }
  expect([...handlerNames]).toEqual(['refund']);
});

test('Midway keeps the guard, and runs a method that another decorator has wrapped in a plain function', async () => {
  class Refusal {
    canActivate = (): boolean => false;
  }
  const wrap: MethodDecorator = (_prototype, _name, descriptor: PropertyDescriptor) => {
    const method = descriptor.value as () => unknown;
    descriptor.value = () => method();
  };
  const container = new midway.MidwayContainer();
  container.bindClass(midway.MidwayAspectService);
  container.bindClass(midway.MidwayDecoratorService);
  container.get(midway.MidwayAspectService, [container]);
  container
    .get(midway.MidwayDecoratorService, [container])
    .registerMethodHandler(forMidway.LOCKED, ({ metadata }) =>
      forMidway.createLockAspect(locks, metadata as forMidway.LockedMetadata),
    );

  for (const decorators of listOrders([forMidway.Locked(() => KEY), midway.UseGuard(Refusal), wrap])) {
    const Refunds = defineRefunds(decorators, forMidway);
    midway.Provide()(Refunds);
    container.bindClass(Refunds);
    expect(await container.get(Refunds).refund()).toBe('locked');
    expect(midway.MetadataManager.getOwnMetadata(midway.GUARD_KEY, Refunds, 'refund')).toEqual([Refusal]);
  }
});
