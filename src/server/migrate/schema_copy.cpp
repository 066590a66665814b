#include "server/migrate/schema_copy.h"

#include <sstream>

#include "server/migrate/client_program.h"
#include "server/migrate/globals.h"
#include "server/migrate/schema_changes.h"

namespace aerolith::migrate {

namespace {

// to_jsonb() hides that the columns differ between versions.
constexpr const char* kLocaleQuery = R"(
    SELECT concat(format('LC_COLLATE %L LC_CTYPE %L', datcollate, datctype),
        CASE j ->> 'datlocprovider' WHEN 'i' THEN ' LOCALE_PROVIDER icu ICU_LOCALE '
                                    WHEN 'b' THEN ' LOCALE_PROVIDER builtin BUILTIN_LOCALE ' END
            || quote_literal(coalesce(j ->> 'datlocale', j ->> 'daticulocale')),
        ' ICU_RULES ' || quote_literal(j ->> 'daticurules'))
    FROM pg_database d, to_jsonb(d) j WHERE datname = current_database())";

/// Returns whether a result of kLocaleQuery has the sort order of "C".
bool sorts_by_bytes(const std::string& locale) {
    return (locale.starts_with("LC_COLLATE 'C'") || locale.starts_with("LC_COLLATE 'C.")) &&
           locale.find("ICU_LOCALE") == locale.npos;
}

struct FailedStatement {
    /// The type of the object, as pg_dump names it.
    std::string type;
    std::string description;
};

/// Returns a field of a heading such as "-- Name: t; Type: TABLE; Schema: public; Owner: app".
std::string heading_field(const std::string& heading, std::string_view label) {
    const std::size_t found = heading.find(label);
    if (found == heading.npos) return "-";
    const std::size_t begin = found + label.size();
    return heading.substr(begin, heading.find(';', begin) - begin);
}

/// Attributes each error of psql to the heading that precedes its line. Statements are never shown, because they can
/// contain passwords.
std::vector<FailedStatement> failed_statements(const std::string& script,
                                               const std::string& errors) {
    constexpr std::string_view kPrefix = "psql:<stdin>:", kSeverity = ": ERROR:  ";
    std::vector<FailedStatement> failures;
    std::istringstream script_lines(script), error_lines(errors);
    std::string heading;
    long position = 0;
    for (std::string message; std::getline(error_lines, message);) {
        const std::size_t severity = message.find(kSeverity);
        if (!message.starts_with(kPrefix) || severity == message.npos) continue;
        const long failed = std::strtol(message.c_str() + kPrefix.size(), nullptr, 10);
        for (std::string line; position < failed && std::getline(script_lines, line); ++position) {
            if (line.starts_with("-- Name: ")) heading = line;
            // pg_dump writes this statement before the heading of the table that it is for.
            if (line.starts_with("SET default_table_access_method = "))
                heading = "-- Name: default_table_access_method; Type: SETTING;";
        }
        const std::string type = heading_field(heading, "; Type: ");
        const std::string schema = heading_field(heading, "; Schema: ");
        message = message.substr(severity + kSeverity.size());
        failures.push_back(
            {type, fmt::format("{} {}{}: {}", type, schema == "-" ? "" : schema + ".",
                               heading_field(heading, "Name: "),
                               message.substr(0, message.rfind(" at character ")))});
    }
    return failures;
}

/// Runs `statements` in one transaction, which they must end. The first error is fatal unless `tolerant` is set.
Result<std::vector<FailedStatement>> run_script(const Endpoint& endpoint,
                                                const std::string& statements, bool tolerant) {
    const std::string script =
        "SET client_min_messages = error; SET search_path = ''; BEGIN;\n" + statements;
    const ProgramOutput result = TRY(
        run_client_program({"psql", "--no-psqlrc", "--quiet", "--file=-", "--set=VERBOSITY=terse",
                            tolerant ? "--set=ON_ERROR_ROLLBACK=on" : "--set=ON_ERROR_STOP=on"},
                           endpoint, script));
    return failed_statements(script, result.errors);
}

Status create_database(Connection& server, const std::string& name, const std::string& locale) {
    const std::string quoted = TRY(server.value("SELECT quote_ident($1)", {name}));
    TRY(server.query(
        fmt::format("CREATE DATABASE {} TEMPLATE template0 ENCODING 'UTF8' {}", quoted, locale)));
    return {};
}

Status try_schema(Connection& source, const Endpoint& endpoint, CheckedSchema& schema,
                  Findings& findings) {
    Connection target = TRY(Connection::open(endpoint, "target"));
    TRY(check_roles(source, target, findings));
    const std::string globals = TRY(globals_script(source, target));
    for (const FailedStatement& failure :
         TRY(run_script(endpoint, globals + schema.dump + "ROLLBACK;\n", true))) {
        ++schema.skipped;
        // Skipping these would lose data, or leave objects to the superuser.
        if (failure.type == "TABLE" || failure.type == "TABLE ATTACH" ||
            failure.type == "SEQUENCE" || failure.type == "ROLE")
            findings.problem(failure.description);
        else
            findings.unsupported(failure.description);
    }
    return {};
}

Status try_in_existing_database(Migration& migration, CheckedSchema& schema, Findings& findings) {
    if (TRY(migration.target.exists(R"(
            SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE nspname !~ '^pg_' AND nspname <> 'information_schema' AND relkind IN ('r', 'p')
                AND NOT EXISTS (SELECT FROM pg_depend WHERE objid = c.oid AND deptype = 'e'))"))) {
        findings.problem(fmt::format(
            "target database \"{}\" already has tables: drop it, or name another one in --to",
            migration.to.at("dbname")));
        return {};
    }
    const std::string locale = TRY(migration.target.value(kLocaleQuery));
    if (locale != schema.locale) {
        const std::string text = fmt::format(
            "the source has {}, but the existing target database has {}", schema.locale, locale);
        if (sorts_by_bytes(locale) && sorts_by_bytes(schema.locale))
            findings.note(text);
        else
            findings.unsupported(text + ": name a new database in --to");
    }
    return try_schema(migration.source, migration.to, schema, findings);
}

Status try_in_scratch_database(Migration& migration, CheckedSchema& schema, Findings& findings) {
    Connection server = TRY(migration.connect_target_server());
    // The name is repeatable, so that the next run removes the database of an interrupted one.
    const std::string name = TRY(server.value("SELECT 'aerolith_migrate_trial_' || md5($1::text)",
                                              {migration.to.at("dbname")}));
    const std::string drop = fmt::format("DROP DATABASE IF EXISTS {} WITH (FORCE)", name);
    TRY(server.query(drop));
    TRY(create_database(server, name, schema.locale));
    Status tried =
        try_schema(migration.source, with_database(migration.to, name), schema, findings);
    TRY(server.query(drop));
    return tried;
}

}  // namespace

Result<CheckedSchema> check_migration(Migration& migration) {
    print_line("Checking the source");
    Findings findings(migration.options);
    TRY(check_source(migration, findings));
    TRY(check_cutover_size(migration, findings));

    print_line("Trying the roles and the schema on the target");
    CheckedSchema schema;
    schema.fingerprint = TRY(schema_fingerprint(migration.source));
    schema.locale = TRY(migration.source.value(kLocaleQuery));
    schema.dump =
        TRY(run_client_program({"pg_dump", "--schema-only", "--encoding=UTF8", "--no-tablespaces",
                                "--no-publications", "--no-subscriptions"},
                               migration.from))
            .output;
    TRY(migration.target.is_open() ? try_in_existing_database(migration, schema, findings)
                                   : try_in_scratch_database(migration, schema, findings));
    TRY(findings.verdict());
    return schema;
}

Status copy_schema(Migration& migration, const CheckedSchema& schema) {
    print_line("Copying the roles and the schema");
    if (!migration.target.is_open()) {
        Connection server = TRY(migration.connect_target_server());
        TRY(create_database(server, migration.to.at("dbname"), schema.locale));
        TRY(migration.connect_target());
    }
    // The state comes first, so that the dump's event triggers and default privileges do not apply to it.
    std::string script = migration.state_script();
    script += TRY(fingerprint_script(migration.target, schema.fingerprint));
    script += TRY(globals_script(migration.source, migration.target));
    const auto failures =
        TRY(run_script(migration.to, script + schema.dump + "COMMIT;\n", schema.skipped > 0));
    if (failures.size() > schema.skipped) {
        for (const FailedStatement& failure : failures)
            print_line("  failed: " + failure.description);
        TRY(migration.drop_state());
        return Error(SqlState::kObjectNotInPrerequisiteState,
                     "more statements failed than in the trial")
            .hint("Drop the target database, and run the command again.");
    }
    migration.phase = Phase::kCopying;
    return {};
}

}  // namespace aerolith::migrate
