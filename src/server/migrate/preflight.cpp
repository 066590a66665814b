#include "server/migrate/preflight.h"

#include "server/migrate/relations.h"

namespace aerolith::migrate {

namespace {

/// Each row of these queries is the text of a finding.
constexpr const char* kSourceProblems[] = {
    R"(SELECT 'wal_level is not logical: run ALTER SYSTEM SET wal_level = logical, and restart the source'
       WHERE current_setting('wal_level') <> 'logical')",
    R"(SELECT 'the source is a standby: connect to its primary' WHERE pg_is_in_recovery())",
    R"(SELECT 'fewer than two replication slots are free: raise max_replication_slots'
       FROM pg_replication_slots HAVING count(*) + 2 > current_setting('max_replication_slots')::int)",
    R"(SELECT 'fewer than two WAL senders are free: raise max_wal_senders'
       FROM pg_stat_replication HAVING count(*) + 2 > current_setting('max_wal_senders')::int)",
    R"(SELECT format('role %I must be a member of %s, which owns the database or a table', current_user, owner::regrole)
       FROM (SELECT datdba FROM pg_database WHERE datname = current_database() UNION
             SELECT relowner FROM pg_class c WHERE relkind = 'r' AND relpersistence = 'p' AND oid >= 16384
                 AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e')
       ) owners (owner) WHERE NOT pg_has_role(owner, 'USAGE'))",
    R"(SELECT format('role %I must be a member of pg_signal_backend, to end sessions at cutover', current_user)
       WHERE NOT pg_has_role('pg_signal_backend', 'USAGE'))",
    R"(SELECT format('row security hides rows of %s: role %I needs BYPASSRLS', oid::regclass, current_user)
       FROM pg_class WHERE relrowsecurity AND row_security_active(oid))",
};

constexpr const char* kSourceNotes[] = {
    R"(SELECT format('materialized view %s is refreshed at cutover', oid::regclass)
       FROM pg_class WHERE relkind = 'm' AND relispopulated ORDER BY 1)",
    R"(SELECT format('publication %I is not copied', pubname) FROM pg_publication ORDER BY 1)",
    R"(SELECT format('subscription %I is not copied', subname)
       FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() ORDER BY 1)",
    R"(SELECT format('replication slot %I is not copied', slot_name)
       FROM pg_replication_slots WHERE database = current_database() ORDER BY 1)",
    R"(SELECT format('tablespace %I is not copied', spcname) FROM pg_tablespace WHERE spcname !~ '^pg_' ORDER BY 1)",
    R"(SELECT format('text is converted from %s to UTF8', getdatabaseencoding()) WHERE getdatabaseencoding() <> 'UTF8')",
    R"(SELECT format('prepared transaction %L must end before the copy can start', gid) FROM pg_prepared_xacts)",
};

}  // namespace

void Findings::note(const std::string& text) const {
    print_line("  note: " + text);
}

void Findings::problem(const std::string& text) {
    ++problems_;
    print_line("  problem: " + text);
}

void Findings::unsupported(const std::string& text) {
    if (!skips_unsupported_) ++unsupported_;
    print_line((skips_unsupported_ ? "  skipped: " : "  unsupported: ") + text);
}

Status Findings::verdict() const {
    if (problems_ + unsupported_ == 0) return {};
    return error(SqlState::kObjectNotInPrerequisiteState,
                 "the checks failed (problems: {}, unsupported: {})", problems_, unsupported_)
        .hint(problems_ > 0
                  ? "Correct the problems, and run the command again."
                  : "Change these objects at the source, or omit them with --skip-unsupported.");
}

Status check_source(Migration& migration, Findings& findings) {
    for (const char* query : kSourceProblems)
        for (const auto& row : TRY(migration.source.query(query))) findings.problem(row[0]);
    Endpoint replication = migration.from;
    replication["replication"] = "database";
    if (const auto opened = Connection::open(replication, "replication connection"); !opened.ok())
        findings.problem(opened.error().message());
    for (const char* query : kSourceNotes)
        for (const auto& row : TRY(migration.source.query(query))) findings.note(row[0]);
    return {};
}

Status check_cutover_size(Migration& migration, Findings& findings) {
    std::uint64_t bytes = 0;
    for (const SourceRelation& table : TRY(list_relations(migration.source, "r"))) {
        if (table.is_streamed()) continue;
        bytes += table.bytes;
        findings.note(fmt::format("table {} {}, so it is copied at cutover ({})", table.name,
                                  table.obstacle, format_size(table.bytes)));
    }
    for (const auto& row : TRY(migration.source.query(
             "SELECT pg_table_size('pg_largeobject') FROM pg_largeobject_metadata LIMIT 1"))) {
        bytes += std::stoull(row[0]);
        findings.note(fmt::format("large objects are copied at cutover ({})",
                                  format_size(std::stoull(row[0]))));
    }
    if (bytes > migration.options.max_cutover_bytes)
        findings.problem(fmt::format(
            "{} would be copied while the source is closed: use ALTER TABLE with ADD PRIMARY KEY, "
            "REPLICA IDENTITY FULL or SET LOGGED, or raise --max-cutover-size",
            format_size(bytes)));
    return {};
}

}  // namespace aerolith::migrate
