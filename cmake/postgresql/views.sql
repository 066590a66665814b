-- The system views that AerolithDB evaluates by PostgreSQL's own definitions.

-- Returns the query of a view. The domains of information_schema become their base types, and the two helper
-- functions that take whole rows are inlined. Relations are qualified, because pg_get_viewdef() may bind the query
-- with the search_path of the session.
CREATE FUNCTION portable_query(view_oid oid) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    query text := btrim(regexp_replace(pg_get_viewdef(view_oid, true), '\s*\n\s*', ' ', 'g'), ' ;');
    choice text := 'CASE WHEN t.typtype = ''d'' THEN t.%s ELSE a.%s END';
    relations text := (SELECT string_agg(relname, '|') FROM pg_class
                       WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind IN ('r', 'v'));
    domain record;
BEGIN
    query := regexp_replace(query, '([ (])(' || relations || ')(?![\w.(])', '\1pg_catalog.\2', 'g');
    FOR domain IN SELECT oid::regtype AS name, typbasetype::regtype AS base FROM pg_type WHERE typtype = 'd' LOOP
        query := replace(query, '::' || domain.name, '::' || domain.base);
    END LOOP;
    query := replace(query, 'information_schema._pg_truetypid(a.*, t.*)', format(choice, 'typbasetype', 'atttypid'));
    RETURN replace(query, 'information_schema._pg_truetypmod(a.*, t.*)', format(choice, 'typtypmod', 'atttypmod'));
END $$;

SET search_path = public, information_schema;
CREATE TABLE imported_views AS SELECT * FROM unnest('{
        administrable_role_authorizations, applicable_roles, attributes, character_sets,
        check_constraint_routine_usage, collation_character_set_applicability, collations, column_column_usage,
        column_domain_usage, column_privileges, column_udt_usage, constraint_table_usage, data_type_privileges,
        domain_constraints, domain_udt_usage, domains, element_types, enabled_roles, information_schema_catalog_name,
        parameters, referential_constraints, role_column_grants, role_routine_grants, role_table_grants,
        role_udt_grants, role_usage_grants, routine_column_usage, routine_privileges, routine_routine_usage,
        routine_sequence_usage, routine_table_usage, routines, table_privileges, triggered_update_columns, triggers,
        transforms, udt_privileges, usage_privileges, user_defined_types, view_column_usage, view_routine_usage,
        view_table_usage, pg_rules, pg_stat_all_indexes, pg_stat_all_tables, pg_stat_database,
        pg_stat_database_conflicts, pg_stat_sys_indexes, pg_stat_sys_tables, pg_stat_user_indexes,
        pg_stat_user_tables, pg_stat_xact_all_tables, pg_stat_xact_sys_tables, pg_stat_xact_user_tables,
        pg_statio_all_indexes, pg_statio_all_sequences, pg_statio_all_tables, pg_statio_sys_indexes,
        pg_statio_sys_sequences, pg_statio_sys_tables, pg_statio_user_indexes, pg_statio_user_sequences,
        pg_statio_user_tables, pg_stat_user_functions, pg_stat_xact_user_functions,
        _pg_foreign_data_wrappers, _pg_foreign_servers, _pg_foreign_table_columns, _pg_foreign_tables,
        _pg_user_mappings, column_options, foreign_data_wrapper_options, foreign_data_wrappers, foreign_server_options,
        foreign_servers, foreign_table_options, foreign_tables, user_mapping_options, user_mappings, pg_user_mappings,
        pg_roles, pg_shadow, pg_user, pg_group, pg_tables, pg_policies, pg_views, pg_matviews, pg_indexes, pg_sequences
    }'::regclass[]) WITH ORDINALITY AS list (oid, position);
RESET search_path;

-- VIEW(schema, name, query)
CALL emit('views.def', $$
    SELECT format('VIEW("%s", "%s", %s)', relnamespace::regnamespace, relname, literal(portable_query(oid)))
    FROM imported_views JOIN pg_class USING (oid) ORDER BY position $$);

