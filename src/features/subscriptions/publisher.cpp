#include "features/subscriptions/publisher.h"

#include "ddl/access/authorize.h"
#include "ddl/subscriptions/subscription_objects.h"
#include "functions/json/populate.h"
#include "functions/text/text_functions.h"
#include "replication/stream/lsn.h"
#include "types/text/database_encoding.h"
#include "types/type_parts.h"

namespace aerolith {
namespace {

bool owner_needs_password(const SubscriptionRecord& subscription, CatalogView& session) {
    return subscription.password_required &&
           !authority_of(session).is_superuser(subscription.owner);
}

Error unexpected_publisher_result() {
    return Error(SqlState::kProtocolViolation, "invalid response from the publisher");
}

std::string publisher_identifiers(const std::vector<std::string>& names) {
    std::string list;
    for (const std::string& name : names)
        list += (list.empty() ? "" : ",") + quoted_name(name, true);
    return list;
}

}  // namespace

Result<std::uint64_t> parse_remote_lsn(std::string_view text) {
    return static_cast<std::uint64_t>(
        TRY(value_of_text(text, {type_oid::kPgLsn}, FormatSettings())).as<std::int64_t>());
}

Result<ForeignOptions> publisher_options(const SubscriptionRecord& subscription,
                                         CatalogView& session) {
    Result<ForeignOptions> options = parse_connection_string(subscription.connection);
    if (!options.ok()) {
        if (options.error().state() == SqlState::kFeatureNotSupported) return options;
        return error(SqlState::kSyntaxError, "invalid connection string syntax: {}\n",
                     options.error().diagnostic().detail);
    }
    if (owner_needs_password(subscription, session) && (*options)["password"].empty())
        return Error(SqlState::kProhibitedSqlStatementAttempted, "password is required")
            .detail("Non-superusers must provide a password in the connection string.");
    return options;
}

Result<Publisher> Publisher::connect(const SubscriptionRecord& subscription, CatalogView& session) {
    if (!may_subscribe(subscription.owner, session))
        return error(SqlState::kInsufficientPrivilege,
                     "the owner of subscription \"{}\" must be a superuser or a member of "
                     "pg_create_subscription",
                     subscription.name);
    ForeignOptions options = TRY(publisher_options(subscription, session));
    options.emplace("fallback_application_name", subscription.name);
    options.emplace("connect_timeout", "30");
    options.emplace("keepalives_idle", "30");
    options.emplace("keepalives_interval", "5");
    options["options"] +=
        " -c datestyle=ISO -c intervalstyle=postgres -c extra_float_digits=3 -c search_path="
        " -c standard_conforming_strings=on -c statement_timeout=0";
    auto opened =
        RemoteConnection::open(std::move(options), owner_needs_password(subscription, session), "",
                               session, RemoteProtocol::kReplication);
    if (!opened.ok() &&
        opened.error().state() == SqlState::kSqlclientUnableToEstablishSqlconnection)
        return error(SqlState::kConnectionFailure,
                     "subscription \"{}\" could not connect to the publisher: {}",
                     subscription.name, opened.error().diagnostic().detail);
    Publisher publisher(subscription, TRY(std::move(opened)));
    const auto version =
        TRY(publisher.rows("SELECT current_setting('server_version_num'), version()", 2));
    if (version.empty()) return unexpected_publisher_result();
    publisher.major_ = std::atoi(version[0][0].c_str()) / 10000;
    publisher.is_aerolith_ = version[0][1].find("AerolithDB") != std::string::npos;
    return publisher;
}

Result<std::vector<std::vector<std::string>>> Publisher::rows(const std::string& sql,
                                                              std::size_t width) {
    const RemoteResult result = TRY(connection_->run(sql));
    std::vector<std::vector<std::string>> all;
    for (const auto& cells : result.rows) {
        if (cells.size() < width) return unexpected_publisher_result();
        std::vector<std::string>& row = all.emplace_back();
        for (const auto& cell : cells)
            TRY(decode_text(database_conversion(), cell.value_or(""), row.emplace_back()));
    }
    return all;
}

Result<std::vector<std::string>> Publisher::column(const std::string& sql) {
    std::vector<std::string> values;
    for (auto& row : TRY(rows(sql, 1))) values.push_back(std::move(row[0]));
    return values;
}

std::string Publisher::in_publications() const {
    std::vector<std::string> names;
    for (const std::string& name : subscription_->publications)
        names.push_back(single_quoted(name));
    return fmt::format("pubname IN ({})", fmt::join(names, ", "));
}

Result<std::vector<std::string>> Publisher::missing_publications() {
    std::vector<std::string> missing = subscription_->publications;
    for (const std::string& name :
         TRY(column("SELECT pubname FROM pg_publication WHERE " + in_publications())))
        std::erase(missing, name);
    return missing;
}

Result<std::vector<Publisher::TableName>> Publisher::tables() {
    std::string sql = "SELECT DISTINCT schemaname, tablename FROM pg_publication_tables WHERE " +
                      in_publications();
    if (subscription_->publications.size() > 1 && major_ >= 13)
        sql = fmt::format(
            "WITH t AS (SELECT p.*, c.oid FROM ({}) p JOIN pg_namespace n ON nspname = schemaname "
            "JOIN pg_class c ON relnamespace = n.oid AND relname = tablename) SELECT * FROM t "
            "WHERE NOT EXISTS "
            "(SELECT FROM pg_partition_ancestors(t.oid) a WHERE relid <> t.oid AND relid IN "
            "(SELECT oid FROM t))",
            sql);
    std::vector<TableName> names;
    for (const auto& row : TRY(rows(sql, 2))) names.push_back({row[0], row[1]});
    return names;
}

Result<std::vector<Publisher::Sequence>> Publisher::sequences() {
    std::vector<Sequence> all;
    if (major_ < 19 && !is_aerolith_) return all;
    const std::string sql = fmt::format(
        "SELECT schemaname, sequencename, concat_ws(' ', seqtypid, seqstart, seqincrement, seqmin, "
        "seqmax, seqcycle::text), last_value, is_called "
        "FROM (SELECT DISTINCT schemaname, sequencename FROM pg_publication_sequences WHERE {}) p "
        "JOIN pg_namespace n ON nspname = schemaname JOIN pg_class c ON relnamespace = n.oid AND "
        "relname = sequencename "
        "JOIN pg_sequence ON seqrelid = c.oid, pg_get_sequence_data(c.oid)",
        in_publications());
    for (const auto& row : TRY(rows(sql, 5))) {
        if (row[3].empty())
            return error(SqlState::kInsufficientPrivilege,
                         "permission denied for sequence \"{}.{}\" on publisher", row[0], row[1])
                .hint("Grant SELECT on it to the role of the subscription's connection.");
        const Value last = TRY(value_of_text(row[3], {type_oid::kInt8}, FormatSettings()));
        all.push_back({{row[0], row[1]}, row[2], last.as<std::int64_t>(), row[4] == "t"});
    }
    return all;
}

Result<bool> Publisher::takes_failover_option() const {
    const bool takes_option = major_ >= 17 || is_aerolith_;
    if (!takes_option && subscription_->failover)
        return Error(SqlState::kFeatureNotSupported,
                     "failover = true requires PostgreSQL 17 or later on the publisher");
    return takes_option;
}

Status Publisher::set_slot_failover() {
    if (TRY(takes_failover_option()))
        TRY(connection_->run(fmt::format("ALTER_REPLICATION_SLOT {} (FAILOVER {})",
                                         quoted_name(subscription_->slot, true),
                                         subscription_->failover)));
    return {};
}

Status Publisher::create_slot() {
    const bool fails_over = TRY(takes_failover_option()) && subscription_->failover;
    const RemoteResult result = TRY(connection_->attempt(fmt::format(
        "CREATE_REPLICATION_SLOT {} LOGICAL pgoutput {}", quoted_name(subscription_->slot, true),
        fails_over ? "(SNAPSHOT 'nothing', FAILOVER)" : "NOEXPORT_SNAPSHOT")));
    if (!result.failure) return {};
    return error(SqlState::kProtocolViolation,
                 "could not create replication slot \"{}\": ERROR:  {}", subscription_->slot,
                 result.failure->message());
}

Result<bool> Publisher::drop_slot() {
    const RemoteResult result = TRY(connection_->attempt(
        fmt::format("DROP_REPLICATION_SLOT {} WAIT", quoted_name(subscription_->slot, true))));
    if (!result.failure || result.failure->state() == SqlState::kUndefinedObject)
        return !result.failure;
    return error(SqlState::kConnectionFailure,
                 "could not drop replication slot \"{}\" on publisher: ERROR:  {}",
                 subscription_->slot, result.failure->message());
}

Result<std::string> Publisher::copy_source(const TableName& table,
                                           std::vector<std::string>& columns) {
    const std::string name = quoted_name(table.schema, true) + "." + quoted_name(table.name, true);
    const std::string entries =
        fmt::format("FROM pg_publication_tables WHERE {} AND schemaname = {} AND tablename = {}",
                    in_publications(), single_quoted(table.schema), single_quoted(table.name));
    const std::string oid = single_quoted(name) + "::regclass";
    const auto filters = TRY(
        column(fmt::format("SELECT DISTINCT {} {}", major_ >= 15 ? "rowfilter" : "''", entries)));
    if (filters.empty())
        return error(SqlState::kUndefinedObject, "table \"{}.{}\" not found on publisher",
                     table.schema, table.name);
    // Before version 18, attnames can include generated columns that are not published.
    const std::string generated =
        major_ >= 12 && major_ < 18 && !is_aerolith_ ? "AND attgenerated = ''" : "";
    columns = TRY(column(fmt::format(
        "SELECT attname FROM pg_attribute WHERE attrelid = {} AND attnum > 0 AND NOT attisdropped "
        "{} {} ORDER BY attnum",
        oid, generated,
        major_ >= 15 ? "AND attname IN (SELECT unnest(attnames) " + entries + ")" : "")));
    const bool is_plain =
        TRY(column("SELECT 1 FROM pg_class WHERE relkind = 'p' AND oid = " + oid)).empty();
    const bool is_filtered = std::ranges::count(filters, "") == 0;
    return fmt::format("SELECT {} FROM {}{}{}", publisher_identifiers(columns),
                       is_plain ? "ONLY " : "", name,
                       is_filtered ? fmt::format(" WHERE ({})", fmt::join(filters, ") OR (")) : "");
}

Result<Publisher::Copy> Publisher::begin_copy(const TableName& table) {
    const auto process = TRY(column("SELECT pg_backend_pid()"));
    TRY(connection_->run("BEGIN READ ONLY ISOLATION LEVEL REPEATABLE READ"));
    // The slot only ties the snapshot to a position. The publisher drops it when the connection ends.
    const auto slot = TRY(rows(
        fmt::format("CREATE_REPLICATION_SLOT pg_{}_sync_{} TEMPORARY LOGICAL pgoutput USE_SNAPSHOT",
                    subscription_->oid, fmt::join(process, "")),
        2));
    if (slot.empty()) return unexpected_publisher_result();
    Copy copy;
    copy.lsn = TRY(parse_remote_lsn(slot[0][1]));
    const std::string source = TRY(copy_source(table, copy.columns));
    TRY(connection_->begin_copy("COPY (" + source + ") TO STDOUT"));
    return copy;
}

Status Publisher::begin_stream(std::uint64_t lsn) {
    // An older publisher sends replayed transactions regardless, and the apply worker discards them.
    const bool filters = subscription_->only_local && (major_ >= 16 || is_aerolith_);
    return connection_->begin_copy(fmt::format(
        "START_REPLICATION SLOT {} LOGICAL {} (proto_version '1', publication_names {}{})",
        quoted_name(subscription_->slot, true), lsn_text(lsn),
        single_quoted(publisher_identifiers(subscription_->publications)),
        filters ? ", origin 'none'" : ""));
}

}  // namespace aerolith
