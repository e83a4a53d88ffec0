// Starts PostgreSQL for the tests, unless they are given one.
export default async function setup() {
  if (process.env.DATABASE_URL) return undefined;
  const { PostgreSqlContainer } = await import("@testcontainers/postgresql");
  const container = await new PostgreSqlContainer("postgres:18").start();
  process.env.DATABASE_URL = container.getConnectionUri();
  return () => container.stop();
}
