"""The differences from PostGIS that docs/guides/spatial.md lists, each with a check that our result is right."""
import re

import psycopg2

FUNCTIONS = """
CREATE OR REPLACE FUNCTION is_close(a geometry, b geometry, tolerance float8) RETURNS bool
    RETURN st_geometrytype(a) = st_geometrytype(b) AND st_npoints(a) = st_npoints(b) AND st_hausdorffdistance(a, b) < tolerance;
CREATE OR REPLACE FUNCTION farthest(a geometry, b geometry) RETURNS float8
    RETURN (SELECT max(st_distance(p.geom, q.geom)) FROM st_dumppoints(a) p, st_dumppoints(b) q);
CREATE OR REPLACE FUNCTION total_distance(points geometry, center geometry) RETURNS float8
    RETURN (SELECT sum(coalesce(st_m(geom), 1) * st_3ddistance(geom, center)) FROM st_dumppoints(points));
CREATE OR REPLACE FUNCTION first_crossing(line geometry, crossing geometry) RETURNS int
    RETURN (SELECT st_linecrossingdirection(line, st_linesubstring(crossing, 0, min(st_linelocatepoint(crossing, geom)) + 1e-6))
            FROM st_dump(st_intersection(line, crossing)));
CREATE OR REPLACE FUNCTION vertices(g geometry) RETURNS geometry
    RETURN (SELECT st_makeline(geom ORDER BY path) FROM st_dumppoints(g));
CREATE OR REPLACE FUNCTION densified(g geometry, steps int) RETURNS geometry
    RETURN (SELECT st_makeline(st_lineinterpolatepoint(st_makeline(geom, following), step::float8 / steps) ORDER BY path, step)
            FROM (SELECT *, lead(geom) OVER (ORDER BY path) AS following FROM st_dumppoints(g)) p, generate_series(0, steps) step)"""

# A name, the functions, and a condition that PostGIS evaluates. {0} and {1} are the first arguments, and {theirs} and {ours}
# the results as text.
DIFFERENCES = [
    ("empty arguments", "", "{has_empty} AND ({theirs} = 'error XX000' OR {ours} IN ('error XX000', 'None') OR {ours} LIKE '%EMPTY')"),
    ("empty arguments", "st_addpoint", "st_isempty({1}) AND {ours} = st_asewkt({0})"),
    ("empty arguments", "st_asgeojson", r"""{has_empty} AND regexp_replace({theirs}, '"bbox":\[[0.,]*\],', '') = {ours}"""),
    ("the types of empty results", "", "{theirs} LIKE '%EMPTY' AND {ours} LIKE '%EMPTY'"),
    ("boxes are exact", "st_(boundingdiagonal|voronoi.*)", "is_close({theirs}, {ours}, 1e-5)"),
    ("boxes are exact", "st_combinebbox", "st_hausdorffdistance({theirs}::box2d, {ours}::box2d) < 1e-5"),
    ("boxes are ordered", "st_3dmakebox", "{ours} = box3d(st_force3d(st_collect({0}, {1})))::text"),
    ("boxes include holes", "geometry_(.*_3d|.*_nd)", "{ours} = {name}(vertices({0}), vertices({1}))::text"),
    ("boxes of geographies are tight", "geography_overlaps", "{ours} = 'false' AND NOT st_intersects({0}, {1})"),
    ("shapes that intersect have no distance", "st_distancespher.*", "{ours}::float8 = 0 AND st_intersects({0}::geography, {1}::geography)"),
    ("another common point", "st_(closestpoint|shortestline)", "greatest(st_distance({ours}::geometry, {0}), st_distance({ours}::geometry, {1})) < 1e-9"),
    ("another common point", "st_3d(closestpoint|shortestline)",
     "greatest(st_3ddistance({ours}::geometry, {0}), st_3ddistance({ours}::geometry, {1})) < 1e-9"),
    ("another first vertex", "st_(concavehull|wrapx)", "st_equals({theirs}::geometry, {ours}::geometry)"),
    ("centroids of concave areas", "st_centroid",
     "st_area({0}::geometry) < st_area(st_convexhull({0}::geometry)) AND st_distance({ours}::geometry, st_centroid({0}::geometry)) < 0.15"),
    ("lines keep their direction", "st_forcepolygonccw", "st_dimension({0}) = 1 AND {ours} = st_asewkt({0})"),
    ("the first crossing can be to the right", "st_linecrossingdirection", "{theirs} = '-3' AND {ours} = '3' AND first_crossing({0}, {1}) = 1"),
    ("smoothing keeps measures", "st_chaikinsmoothing", "st_zmflag({0}) = 1 AND is_close({theirs}, {ours}, 1e-9)"),
    ("trajectories must ascend", "st_(closestpointofapproach|cpawithin|distancecpa)",
     "{ours} = 'error XX000' AND NOT (st_isvalidtrajectory({0}) AND st_isvalidtrajectory({1}))"),
    ("heights on a grid", "st_((sym)?difference|(unary)?union|intersection|reduceprecision)",
     "{has_grid} AND st_force2d({theirs}::geometry) = st_force2d({ours}::geometry)"),
    ("the farthest vertex", "st_(3d)?maxdistance", "abs({ours}::float8 - farthest({0}, {1})) < 1e-9"),
    ("the farthest vertex", "st_(3d)?longestline", "abs(st_length({ours}::geometry) - farthest({0}, {1})) < 1e-9"),
    ("the farthest vertex", "st_(3d)?dfullywithin", "{ours}::bool = (farthest({0}, {1}) <= {2})"),
    ("rings stay closed", "st_filterbym", "NOT st_isclosed({name}({all})) AND (st_isempty({ours}::geometry) OR st_isclosed({ours}::geometry))"),
    ("the parts of a result have the same dimensions", "st_(seteffectivearea|wrapx|clipbybox2d)",
     "CASE {theirs} WHEN 'error XX000' THEN {ours} NOT LIKE 'error%' ELSE st_force2d({theirs}::geometry) = st_force2d({ours}::geometry) END"),
    ("approximations", "st_geometricmedian", "total_distance({0}, {ours}) <= total_distance({0}, {theirs}) + {1}"),
    ("approximations", "st_(buffer|intersection)", "pg_typeof({0}) = 'geography'::regtype AND is_close({theirs}, {ours}, 1e-5)"),
    ("approximations", "st_frechetdistance",
     "abs({ours}::float8 - st_frechetdistance(densified({0}, round(1 / {2})::int), densified({1}, round(1 / {2})::int))) < 1e-9"),
]


def prepare(oracle):
    oracle.execute(FUNCTIONS)


def explain(oracle, name, arguments, expected, actual):
    """Returns the name of the difference between the results of a call, or None if it is not a known one."""
    values = {"name": name, "all": ", ".join(arguments), "theirs": f"$${expected}$$::text", "ours": f"$${actual}$$::text",
              "has_empty": any("EMPTY" in each for each in arguments), "has_grid": arguments[-1].endswith("float8")}
    for reason, functions, condition in DIFFERENCES:
        if functions and not re.fullmatch(functions, name):
            continue
        try:
            oracle.execute("SELECT " + condition.format(*arguments, "NULL", "NULL", **values))
        except (psycopg2.DataError, psycopg2.InternalError):
            continue  # A result does not have the form that the condition expects.
        if oracle.fetchone()[0]:
            return reason
    return None
