# A database owner deploys and reverts a change with Sqitch, and tests it with pgTAP and pg_prove.
. "$(dirname "$0")/support.sh"
pgtap=$(unpack 1.2.0 postgresql-15-pgtap)/usr/share/postgresql/15/extension/pgtap--1.2.0.sql
become_database_owner
cd "$scratch"
export SQITCH_FULLNAME=Tester SQITCH_EMAIL=tester@example.test
sqitch init museum --engine pg --target db:pg:app
echo 'stones 2020-01-01T00:00:00Z Tester <tester@example.test>' >>sqitch.plan
echo 'CREATE TABLE stones (id int PRIMARY KEY, grams int DEFAULT 1 CHECK (grams > 0))' >deploy/stones.sql
echo 'TABLE stones' >verify/stones.sql
echo 'DROP TABLE stones' >revert/stones.sql
sqitch deploy --verify

sql --single-transaction -f "$pgtap"
cat >test.sql <<'SQL'
SELECT plan(6);
SELECT tables_are('public', ARRAY['stones']);
SELECT table_owner_is('stones', 'app');
SELECT col_is_pk('stones', 'id');
SELECT col_default_is('stones', 'grams', 1);
SELECT throws_ok('INSERT INTO stones VALUES (1, 0)', '23514');
SELECT results_eq('INSERT INTO stones VALUES (7) RETURNING *', 'VALUES (7, 1)');
SELECT * FROM finish();
SQL
pg_prove test.sql

sqitch revert -y
expect '|deploy,revert' \
    "$(sql -c "SELECT to_regclass('stones'), string_agg(event, ',' ORDER BY committed_at) FROM sqitch.events")"
