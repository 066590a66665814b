#!/bin/bash
# Runs the loaders against the server of the PG variables and against $ORACLE, and compares what they have stored.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
declare -A servers=([ours]="host=$PGHOST port=$PGPORT user=$PGUSER" [oracle]=$ORACLE)
export PGOPTIONS='-c client_min_messages=warning'
sql() { psql -XqAt -v ON_ERROR_STOP=1 -d "$@"; }

cat >parks.geojson <<'END'
{"type": "FeatureCollection", "features": [
 {"type": "Feature", "properties": {"name": "north", "trees": 7}, "geometry": {"type": "Polygon", "coordinates": [[[7,46],[7,47],[8,47],[7,46]]]}},
 {"type": "Feature", "properties": {"name": "south", "trees": 9}, "geometry": {"type": "Polygon", "coordinates": [[[7,44],[7,45],[8,45],[7,44]]]}}]}
END
cat >town.osm <<'END'
<osm version="0.6">
 <node id="1" version="1" lat="46" lon="7"><tag k="amenity" v="cafe"/></node>
 <node id="2" version="1" lat="46.01" lon="7"/><node id="3" version="1" lat="46.01" lon="7.01"/>
 <way id="1" version="1"><nd ref="1"/><nd ref="2"/><tag k="highway" v="primary"/></way>
 <way id="2" version="1"><nd ref="1"/><nd ref="2"/><nd ref="3"/><nd ref="1"/><tag k="leisure" v="park"/></way>
</osm>
END
echo '<osmChange version="0.6"><modify><node id="2" version="2" lat="46.02" lon="7"/></modify></osmChange>' >town.osc
ogr2ogr -q parks.shp parks.geojson

contents() {
    sql "$1" -c 'SELECT name, trees, wkb_geometry FROM parks ORDER BY 1' -c 'SELECT name, geom FROM shapes ORDER BY 1' \
        -c 'SELECT osm_id, way FROM planet_osm_point UNION ALL SELECT osm_id, way FROM planet_osm_line
            UNION ALL SELECT osm_id, way FROM planet_osm_polygon' \
        -c 'SELECT osm_id, the_geom, round(length_m::numeric, 6) FROM ways' \
        -c "SELECT count(*), round(max(agg_cost)::numeric, 6) FROM pgr_drivingdistance('SELECT gid id, * FROM ways', 1, 9)" \
        -c 'SELECT f_table_name, srid, type FROM geometry_columns ORDER BY 1' -c 'TABLE extra' \
        -c 'SELECT srid, proj4text FROM spatial_ref_sys WHERE srid = 990001' | sort
}

for name in ours oracle; do
    sql "${servers[$name]}" -c 'CREATE DATABASE loaded' -c 'CREATE DATABASE restored'
    target="${servers[$name]} dbname=loaded"
    sql "$target" -c 'CREATE EXTENSION postgis' -c 'CREATE EXTENSION pgrouting' -c "INSERT INTO spatial_ref_sys (srid, proj4text) VALUES (990001, '+proj=merc')" \
        -c "CREATE TABLE extra AS SELECT 'POINT(1 2)'::geography(Point) g, ARRAY['POINT(1 2)'::geometry, 'POINT M EMPTY'] many"
    ogr2ogr -q "PG:$target" parks.geojson
    shp2pgsql -I -s 4326 parks.shp shapes 2>/dev/null | sql "$target" -o /dev/null
    osm2pgsql --log-level=error --log-progress=false --slim -d "$target" town.osm
    osm2pgsql --log-level=error --log-progress=false --slim --append -d "$target" town.osc
    read -r host port user < <(sql "$target" -c '\echo :HOST :PORT :USER')
    osm2pgrouting -f town.osm -c /usr/share/osm2pgrouting/mapconfig.xml -h "$host" -p "$port" -U "$user" -d loaded >/dev/null
    pgsql2shp -f "$name.shp" -h "$host" -p "$port" -u "$user" loaded shapes >/dev/null
    { ogr2ogr -f CSV -lco GEOMETRY=AS_WKT /vsistdout/ "$name.shp"
      ogr2ogr -f CSV -lco GEOMETRY=AS_WKT /vsistdout/ "PG:$target" -spat 6 45.5 9 48 parks; contents "$target"; } >$name.txt
    PGOPTIONS=$([[ $name == oracle ]] || echo '-c aerolith.announced_version=15') pg_dump -d "$target" >$name.sql
done
diff oracle.txt ours.txt
for pair in 'ours oracle' 'oracle ours'; do
    read -r from to <<<"$pair"
    sql "${servers[$to]} dbname=restored" -o /dev/null -f $from.sql
    diff <(contents "${servers[$from]} dbname=loaded") <(contents "${servers[$to]} dbname=restored")
done
for name in ours oracle; do sql "${servers[$name]}" -c 'DROP DATABASE loaded' -c 'DROP DATABASE restored'; done
echo "The loaders and both dumps have stored the same $(wc -l <ours.txt) lines"
