-- AerolithDB's rows of the conformance tables in information_schema. Only the identifiers and names of the items come
-- from PostgreSQL.

-- A feature is NO unless listed here. tests/sql/pg/catalog/sql_features.slt must demonstrate every listed feature.
UPDATE information_schema.sql_features
SET comments = '', is_supported = CASE WHEN concat_ws('-', feature_id, nullif(sub_feature_id, '')) = ANY ('{
    B128, E011-01, E011-02, E011-03, E011-04, E011-05, E011-06, E021-01, E021-02, E021-03, E021-04, E021-05, E021-06,
    E021-07, E021-08, E021-09, E021-10, E021-11, E021-12, E031-01, E031-02, E031-03, E051-01, E051-02, E051-04,
    E051-05, E051-06, E051-07, E051-08, E051-09, E061-01, E061-02, E061-03, E061-04, E061-05, E061-06, E061-07,
    E061-08, E061-09, E061-11, E061-12, E061-13, E061-14, E071-01, E071-02, E071-03, E071-05, E071-06, E081-01,
    E081-02, E081-03, E081-04, E081-05, E081-06, E081-07, E081-08, E081-09, E081-10, E091-01, E091-02, E091-03,
    E091-04, E091-05, E091-06, E091-07, E101-01, E101-03, E101-04, E121-01, E121-02, E121-03, E121-06, E121-07,
    E121-08, E121-10, E121-17, E131, E141-01, E141-02, E141-03, E141-04, E141-06, E141-07, E141-08, E141-10, E151-01,
    E151-02, E152-01, E152-02, E153, E161, E171, F021-01, F021-02, F021-03, F021-04, F021-05, F021-06, F031-01,
    F031-02, F031-03, F031-04, F031-13, F031-16, F031-19, F032, F033, F034-02, F034-03, F041-01, F041-02, F041-03,
    F041-04, F041-05, F041-07, F041-08, F051-01, F051-02, F051-03, F051-04, F051-05, F051-06, F051-07, F051-08, F052,
    F053, F081, F111-01, F111-02, F111-03, F131-01, F131-02, F131-03, F131-04, F171, F191, F200, F201, F221, F222,
    F231-01, F231-02, F231-03, F251, F261-01, F261-02, F261-03, F261-04, F281, F292, F302-01, F302-02, F304, F311-01,
    F311-02, F311-03, F311-04, F312, F313, F314, F381-01, F381-02, F381-03, F382, F383, F392, F393, F401-01, F401-02,
    F401-04, F404, F411, F431-01, F431-02, F431-03, F431-04, F431-05, F431-06, F471, F481, F491, F501-01, F501-02,
    F571, F591, F641, F661, F690, F701, F711, F731, F751, F762, F763, F781, F801, F850, F851, F852, F855, F856, F857,
    F858, F859, F861, F862, F863, F864, F867, S091-01, S091-03, S095, S096, S098, S201-01, S201-02, S301, S404, T031,
    T071, T121, T122, T131, T132, T141, T151, T152, T171, T172, T173, T174, T201, T211-01, T211-02, T211-03, T211-04,
    T211-05, T211-07, T212, T213, T241, T261, T271, T281, T312, T321-01, T321-02, T321-03, T321-04, T321-05, T321-06,
    T321-07, T325, T331, T341, T351, T431, T432, T433, T434, T441, T461, T491, T501, T521, T524, T525, T551, T581,
    T591, T611, T613, T614, T615, T617, T620, T621, T622, T623, T624, T631, T831, T832, T833, T834, T835, T836, T837,
    X010, X036
}') THEN 'YES' ELSE 'NO' END;

UPDATE information_schema.sql_features SET is_supported = 'YES'
WHERE feature_id IN (SELECT feature_id FROM information_schema.sql_features WHERE sub_feature_id <> ''
                     GROUP BY feature_id HAVING every(is_supported = 'YES'));

-- tests/sql/aerolith/conformance.slt checks the next three tables.
UPDATE information_schema.sql_parts SET is_supported = 'NO', comments = '';

UPDATE information_schema.sql_implementation_info SET (integer_value, character_value, comments) = (
    SELECT number, string, remark FROM (VALUES
        ('2', NULL, '', NULL),
        ('13', NULL, '', NULL),
        ('17', NULL, 'AerolithDB', NULL),
        ('18', NULL, current_setting('aerolith.version'), NULL),
        ('23', 1, NULL, 'COMMIT closes cursors declared without HOLD; prepared statements remain.'),
        ('26', 2, NULL, 'READ COMMITTED, unless default_transaction_isolation is set.'),
        ('28', 2, NULL, 'Unquoted identifiers are folded to lower case.'),
        ('46', 2, NULL, 'Data changes and schema changes are transactional.'),
        ('85', 0, NULL, 'NULL sorts last in ascending order.'),
        ('94', NULL, '', 'Identifiers may contain any character outside ASCII.'),
        ('10003', NULL, 'Y', NULL),
        ('10004', NULL, 'C', NULL)) ours (id, number, string, remark)
    WHERE id = implementation_info_id);

-- 0 means that there is no fixed limit or that the limit is unknown; NULL means that the item does not apply.
UPDATE information_schema.sql_sizing SET (supported_value, comments) = (
    SELECT size, remark FROM (VALUES
        (ARRAY[30, 31, 32, 34, 35, 107, 10005, 25003, 25004, 25005], 63, 'Counted in bytes of UTF-8.'),
        (ARRAY[101], 1600, NULL),
        (ARRAY[1, 97, 99, 100, 106, 20000, 20001, 20002, 25002], 0, NULL)) ours (ids, size, remark)
    WHERE sizing_id = ANY (ids));

CALL emit('conformance_rows.def', $$
    SELECT fixed_rows('information_schema.sql_features', 'feature_id, sub_feature_id')
    UNION ALL SELECT fixed_rows('information_schema.sql_implementation_info', 'implementation_info_id')
    UNION ALL SELECT fixed_rows('information_schema.sql_parts', 'feature_id')
    UNION ALL SELECT fixed_rows('information_schema.sql_sizing', 'sizing_id') $$);
