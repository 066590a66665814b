// The database is the one that libpq's variables name.
import { once } from "node:events";
import pg from "pg";

const { PGHOST, PGPORT, PGUSER, PGDATABASE } = process.env;
export const url = `postgres://${PGUSER}@localhost:${PGPORT}/${PGDATABASE}?host=${PGHOST}`;

export async function sql(text) {
  const client = new pg.Client();
  await client.connect();
  const { rows } = await client.query(text).finally(() => client.end());
  return rows;
}

/** Gives a function that sends a request to the server and gives the JSON of its answer. */
export async function clientOf(server, headers = {}) {
  if (!server.listening) await once(server, "listening");
  return async (method, path, body) => {
    const answer = await fetch(`http://127.0.0.1:${server.address().port}${path}`, {
      method,
      headers: { "content-type": "application/json", ...headers },
      body: body && JSON.stringify(body),
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`${method} ${path}: ${answer.status} ${text}`);
    return text && JSON.parse(text);
  };
}
