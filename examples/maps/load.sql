-- The principal cities of the time zone database, and the area that is nearest to each.
CREATE EXTENSION postgis;

CREATE TEMPORARY TABLE zone_file (countries text, coordinates text, zone text);
\copy zone_file FROM PROGRAM 'grep -v "^#" /usr/share/zoneinfo/zone.tab | cut -f 1-3'

CREATE TABLE city (id serial PRIMARY KEY, name text, zone text, location geometry(Point, 4326));
INSERT INTO city (name, zone, location)
SELECT replace(regexp_replace(zone, '.*/', ''), '_', ' '), zone,
       ST_Point((p[4] || '1')::int * (p[5]::int + p[6]::int / 60.0), (p[1] || '1')::int * (p[2]::int + p[3]::int / 60.0))
FROM zone_file, regexp_match(coordinates, '([+-])(\d\d)(\d\d)\d*([+-])(\d{3})(\d\d)') p
WHERE p[2]::int < 85;
CREATE INDEX ON city USING gist (location);

CREATE TABLE region AS
SELECT name, ST_Transform(location, 3857) AS center,
       extract(epoch FROM timezone(zone, timestamptz '2026-01-15Z') - timestamp '2026-01-15')::float8 / 3600 AS utc_offset,
       ST_Intersection(cell.geom, ST_Buffer(ST_Transform(location, 3857), 900000)) AS area
FROM ST_Dump((SELECT ST_VoronoiPolygons(ST_Collect(ST_Transform(location, 3857))) FROM city)) cell
JOIN city ON ST_Contains(cell.geom, ST_Transform(location, 3857));
CREATE INDEX ON region USING gist (area);

-- A tile is the concatenation of its layers.
CREATE FUNCTION tile(z int, x int, y int) RETURNS bytea STABLE
RETURN (SELECT ST_AsMVT(r, 'regions') FROM (
            SELECT utc_offset, ST_AsMVTGeom(area, ST_TileEnvelope(z, x, y)) FROM region WHERE area && ST_TileEnvelope(z, x, y)) r)
    || (SELECT ST_AsMVT(c, 'cities') FROM (
            SELECT name, ST_AsMVTGeom(center, ST_TileEnvelope(z, x, y)) FROM region WHERE area && ST_TileEnvelope(z, x, y)) c);
