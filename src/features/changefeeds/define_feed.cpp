#include "features/changefeeds/define_feed.h"

#include "ddl/catalog/retention_option.h"
#include "ddl/names.h"
#include "ddl/publications/publication_members.h"
#include "ddl/tables/storage_clauses.h"
#include "features/changefeeds/feed_access.h"
#include "session/system_time.h"
#include "types/boolean/boolean.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

/// Returns nullopt for a time in the future. Nothing has committed between the snapshot and the present.
Result<std::optional<Timestamp>> past_feed_time(std::string_view text, StatementContext& context) {
    const Timestamp given = TRY(parse_system_time(text, context.format()));
    const Timestamp newest = TRY(context.transaction().begin_statement()).timestamp;
    if (given > std::max(newest, Timestamp::end_of_millisecond(system_clock().wall_micros())))
        return std::optional<Timestamp>();
    return std::optional(std::min(given, newest));
}

/// Returns whether the value is valid.
Result<bool> read_feed_option(const ast::Option& option, FeedRequest& request,
                              StatementContext& context) {
    constexpr std::int64_t kMinResolvedMillis = 10, kMaxResolvedMillis = 600'000;
    constexpr std::size_t kMaxPrefixBytes = 100;
    const std::string text = option_text(option);
    const std::optional<bool> truth = parse_boolean_word(text);
    FeedDefinition& feed = request.feed;
    if (option.name == "initial_scan") {
        request.only_scans = text == "only";
        request.scans = truth.value_or(true);
        return truth || request.only_scans;
    }
    if (option.name == "resolved") {
        if (truth == false) return true;
        const auto interval = parse_retention(truth ? "1s" : text);
        feed.resolved_millis = interval.ok() ? interval->count() : 0;
        return feed.resolved_millis >= kMinResolvedMillis &&
               feed.resolved_millis <= kMaxResolvedMillis;
    }
    if (option.name == "cursor" || option.name == "until") {
        std::optional<Timestamp>& time = option.name == "cursor" ? request.cursor : feed.until;
        time = TRY(past_feed_time(text, context));
        return time.has_value();
    }
    if (option.name == "topic_prefix") {
        feed.topic_prefix = text;
        return !text.empty() && text.size() <= kMaxPrefixBytes;
    }
    if (option.name == "copy" && !feed.sink) {
        request.uses_copy = truth.value_or(false);
        return truth.has_value();
    }
    return error(SqlState::kSyntaxError, "unrecognized changefeed option \"{}\"", option.name)
        .at(option.location);
}

Status read_feed_options(ast::List<ast::Option> options, FeedRequest& request,
                         StatementContext& context) {
    std::set<std::string_view> seen;
    for (const ast::Option& option : options) {
        if (!seen.insert(option.name).second) return conflicting_options().at(option.location);
        if (!TRY(read_feed_option(option, request, context)))
            return error(SqlState::kInvalidParameterValue,
                         "invalid value for option \"{}\": \"{}\"", option.name,
                         option_text(option))
                .at(option.location);
    }
    if (request.cursor && !seen.contains("initial_scan")) request.scans = false;
    if (request.feed.until && (!request.cursor || request.cursor > request.feed.until))
        return Error(SqlState::kInvalidParameterValue,
                     "option \"until\" requires an earlier \"cursor\"");
    return {};
}

/// A deferrable key is not used, because it can have duplicates between two events.
std::vector<std::int16_t> feed_key_columns(const RelationDescriptor& table) {
    const IndexDescriptor* index = table.replica_identity == 'i'
                                       ? table.find_index(table.identity_index)
                                       : table.primary_key();
    std::vector<std::int16_t> key;
    if (index && index->unique)
        for (const IndexColumn& column : index->columns) key.push_back(column.number);
    return key;
}

Status add_feed_table(const ast::PublicationTable& syntax, const RelationDescriptor& table,
                      FeedDefinition& feed, StatementContext& context) {
    FeedTable entry;
    entry.rows.table = table.oid;
    entry.key = feed_key_columns(table);
    entry.topic = fmt::format("{}.{}.{}", feed.topic_prefix,
                              context.catalog().schema(table.schema)->name, table.name);
    if (feed.sink && feed.sink->starts_with("kafka:"))
        std::ranges::replace_if(
            entry.topic,
            [](unsigned char c) { return c >= 0x80 || (!std::isalnum(c) && c != '.' && c != '-'); },
            '_');
    if (std::ranges::count(feed.tables, entry.topic, &FeedTable::topic) > 0)
        return error(SqlState::kDuplicateObject,
                     "two tables of the changefeed have the topic \"{}\"", entry.topic);
    for (const auto& [name, location] : syntax.columns) {
        const ColumnDescriptor* column = table.find_column(name);
        if (!column) return undefined_column(name, table.name).at(location);
        if (std::ranges::count(entry.rows.columns, column->number) > 0)
            return repeated_column(name).at(location);
        entry.rows.columns.push_back(column->number);
    }
    if (syntax.filter)
        entry.rows.filter = TRY(define_row_filter(*syntax.filter, table, context, "changefeed"));
    for (const std::int16_t number : entry.rows.needed_columns())
        if (number <= 0 || table.column(number).generated == 'v')
            return not_supported("a system column or virtual generated column in a changefeed");
    feed.tables.push_back(std::move(entry));
    return {};
}

}  // namespace

Result<FeedRequest> define_feed(const ast::CreateChangefeedStatement& statement,
                                StatementContext& context) {
    // Messages are JSON, which needs Unicode.
    if (!is_utf8_database() && database_encoding().converter.empty())
        return not_supported(fmt::format("a changefeed in a database with the encoding {}",
                                         database_encoding().name));
    FeedRequest request;
    FeedDefinition& feed = request.feed;
    feed.name = statement.name;
    feed.sink = statement.sink;
    feed.topic_prefix = context.database_name();
    TRY(read_feed_options(statement.options, request, context));
    for (const ast::PublicationTable& syntax : statement.tables) {
        const RelationPtr table =
            TRY(lock_table(syntax.name, RelationLockMode::kAccessShare, context));
        TRY(add_feed_table(syntax, *table, feed, context));
        if (syntax.only || table->partition_key) continue;
        for (const RelationPtr& child : descendants_of(table->oid, context.catalog()))
            TRY(add_feed_table(syntax, *child, feed, context));
    }
    TRY(check_feed_access(feed, context));
    const std::vector<RelationPtr> leaves = TRY(feed_leaves(feed, context.catalog()));
    if (const auto twice = std::ranges::adjacent_find(leaves); twice != leaves.end())
        return error(SqlState::kDuplicateObject,
                     "partition \"{}\" is in the changefeed more than once", (*twice)->name);
    return request;
}

}  // namespace aerolith
