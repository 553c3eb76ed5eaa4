import type { Example } from './example.ts';

export const nextjs: Example = {
  name: 'nextjs',
  lost: { status: 503 },
  busy: { status: 503 },
  start: async () => {
    const { POST } = await import('example-nextjs/app/api/stock/[sku]/route.js');
    return {
      recount: async (sku) => {
        // As Next.js calls it.
        const request = new Request(`http://shop.example/api/stock/${sku}`, { method: 'POST' });
        const response = await POST(request, { params: Promise.resolve({ sku }) });
        if (!response.ok) throw Object.assign(new Error(await response.text()), { status: response.status });
        return ((await response.json()) as { units: number }).units;
      },
      close: () => Promise.resolve(),
    };
  },
};
