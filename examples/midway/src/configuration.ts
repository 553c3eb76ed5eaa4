import { Configuration, ESModuleFileDetector, Inject, MidwayDecoratorService } from '@midwayjs/core';
import { LOCKED, createLockAspect, type LockedMetadata } from './locked.js';
import { LocksService } from './locks.service.js';

@Configuration({ detector: new ESModuleFileDetector() })
export class MainConfiguration {
  @Inject()
  decorators: MidwayDecoratorService;

  @Inject()
  locksService: LocksService;

  onReady(): Promise<void> {
    this.decorators.registerMethodHandler(LOCKED, ({ metadata }) =>
      createLockAspect(this.locksService.locks, metadata as LockedMetadata),
    );
    return Promise.resolve();
  }
}
