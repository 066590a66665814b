# A database owner copies a database with pgcopydb, and then restores a dump over the copy with pg_restore --clean.
. "$(dirname "$0")/support.sh"
PATH=/usr/lib/postgresql/15/bin:$PATH
sql -c "ALTER ROLE ALL SET aerolith.announced_version = 15"  # for pg_dump 15
become_database_owner
sql <<'SQL'
CREATE TYPE stone AS ENUM ('iron', 'chondrite');
CREATE TABLE sites (id serial PRIMARY KEY, name text UNIQUE);
CREATE TABLE finds (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, site int REFERENCES sites, kind stone, notes jsonb);
CREATE INDEX ON finds USING gin (notes);
CREATE VIEW totals AS SELECT name, count(*) FROM sites JOIN finds ON site = sites.id GROUP BY sites.id;
INSERT INTO sites (name) VALUES ('Hoba');
INSERT INTO finds (site, kind, notes) SELECT 1, 'iron', jsonb_build_object('g', g) FROM generate_series(1, 1000) g;
SELECT lo_from_bytea(70000, 'photo');
CREATE DATABASE copied;
SQL
check_copy() {
    expect 'Hoba|1000|2|photo' \
        "$(sql -d copied -c "SELECT *, nextval('sites_id_seq'), encode(lo_get(70000), 'escape') FROM totals")"
}

pgcopydb clone --dir "$scratch/work" --source postgresql:///app --target postgresql:///copied
check_copy
PGOPTIONS=-caerolith.announced_version=15 pg_dump --format custom --file "$scratch/dump"
pg_restore --clean --jobs 2 --dbname copied "$scratch/dump"
check_copy
