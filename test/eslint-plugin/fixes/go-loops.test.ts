/** A loop may acquire again before the goroutine of its last iteration has released. */
import { expect, test } from 'vitest';
import { fixProject } from './fix-project.js';

test('each iteration gets its own token', async () => {
  const { files, left } = await fixProject(
    {
      'go.mod': 'module jobs\n\ngo 1.22\n\nrequire github.com/redis/go-redis/v9 v9.5.0\n',
      'jobs.go': `package jobs

import (
	"context"
	"time"

	"github.com/redis/go-redis/v9"
)

func Run(rdb *redis.Client, jobs chan string) {
	ctx := context.Background()
	owner := "worker"
	for job := range jobs {
		if !rdb.SetNX(ctx, "lock:stock", owner, time.Minute).Val() {
			continue
		}
		go func() {
			defer rdb.Del(ctx, "lock:stock")
			ship(job)
		}()
	}
}
`,
    },
    true,
  );
  expect(left).toEqual([]);
  expect(files['jobs.go']).toContain('for job := range jobs {\n\t\ttoken := newLockToken()\n');
  expect(files['jobs.go']).not.toContain('owner :=');
});
