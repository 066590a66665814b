# An ERP system, whose installer reads the catalog after each of a thousand schema changes; then a trigram search.
. "$(dirname "$0")/support.sh"
become_database_owner
sql -c 'CREATE EXTENSION pg_trgm' -c 'CREATE EXTENSION unaccent'
head -c 12 /dev/urandom | base64 >"$scratch/password"
export TRYTONPASSFILE=$scratch/password TRYTOND_DATABASE__URI=postgresql:///
trytond-admin --database app --all --email admin@example.test
/usr/bin/python3 - <<'PYTHON'
from trytond.pool import Pool
from trytond.transaction import Transaction

Pool.start()
pool = Pool("app")
pool.init()
with Transaction().start("app", 0, context={"search_similarity": 0.3}):
    User = pool.get("res.user")
    users = User.create([{"name": "Ernst Chladni", "login": "ernst"}])
    assert User.search([("name", "ilike", "Ernest Chladny")]) == users
PYTHON
