create table holds (
  id uuid primary key default gen_random_uuid(),
  seat text not null,
  buyer text not null,
  token text not null,
  status text not null default 'held' check (status in ('held', 'sold', 'cancelled', 'expired')),
  expires_at timestamptz not null default now() + interval '10 minutes'
);
create unique index one_sale_per_seat on holds (seat) where status = 'sold';
