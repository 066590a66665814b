#include "replication/feeds/feed_encoder.h"

#include "ddl/tables/table_builder.h"
#include "executor/expression/evaluator.h"
#include "functions/json/to_json.h"
#include "planner/bind/binder.h"
#include "replication/feeds/feed_refresh.h"
#include "runtime/clock.h"
#include "types/json/json_writer.h"

namespace aerolith {

struct FeedField {
    std::string label;     // "name":
    std::size_t position;  // among the live columns of the leaf
};

namespace {

Result<std::string> feed_object(std::span<const FeedField> fields, const Chunk& rows,
                                std::size_t row) {
    static const FormatSettings standard{.interval_style = IntervalStyle::kIso8601};
    std::string text = "{";
    for (const FeedField& field : fields) {
        if (text.size() > 1) text += ',';
        text += field.label;
        TRY(json_text_of(standard, rows.columns[field.position], row, text));
    }
    // A json value keeps its white space, but a message is one line.
    std::ranges::replace_if(
        text, [](char c) { return c == '\n' || c == '\r'; }, ' ');
    return text + '}';
}

}  // namespace

/// Describes how the rows of one version of a table or partition are encoded.
struct FeedEncoder::Layout {
    const FeedTable* table = nullptr;
    std::vector<ScanColumn> columns;  // the live columns of the leaf
    std::vector<FeedField> key, fields;
    std::vector<ExprPtr> conditions;
    std::optional<Predicate> filter;
    std::string source;
};

struct FeedEncoder::Row {
    std::optional<std::string> key;
    std::string object;
};

FeedEncoder::FeedEncoder(const FeedDefinition& feed, StatementContext& session, StatementUse& use,
                         Emit emit)
    : feed_(feed),
      session_(session),
      use_(use),
      emit_(std::move(emit)),
      context_(session.make_exec_context()) {}

FeedEncoder::~FeedEncoder() = default;

void FeedEncoder::begin(Timestamp timestamp, std::optional<std::uint32_t> xid) {
    timestamp_ = timestamp;
    xid_ = xid;
    sequence_ = 0;
}

void FeedEncoder::use_catalog(const CatalogPtr& catalog) {
    if (catalog == catalog_) return;
    layouts_.clear();
    catalog_ = catalog;
    types_ = type_versions_of(*catalog);
}

Result<FeedEncoder::Layout*> FeedEncoder::layout_of(const RelationPtr& leaf,
                                                    const CatalogPtr& catalog) {
    use_catalog(catalog);
    const auto [entry, is_new] = layouts_.try_emplace(leaf);
    if (const FeedTable* table = is_new ? feed_table_of(feed_, leaf, *catalog) : nullptr) {
        entry->second = std::make_unique<Layout>();
        entry->second->table = table;
        TRY(describe(*entry->second, *leaf));
    }
    return entry->second.get();
}

Status FeedEncoder::describe(Layout& layout, const RelationDescriptor& leaf) {
    const PublicationTableDescriptor& selection = layout.table->rows;
    const RelationDescriptor& root =
        leaf.oid == selection.table ? leaf : *catalog_->relation(selection.table);
    layout.source = source_of(*layout.table, root, leaf);
    layout.columns = numbered_row(leaf);
    const auto field_of = [&](const RelationDescriptor& table,
                              std::int16_t number) -> Result<FeedField> {
        const bool exists =
            std::cmp_less_equal(number, table.columns.size()) && !table.column(number).dropped;
        const auto found =
            exists ? std::ranges::find(layout.columns, table.column(number).name, &ScanColumn::name)
                   : layout.columns.end();
        if (found == layout.columns.end())
            return error(SqlState::kUndefinedColumn,
                         "column {} of table \"{}\", which the changefeed needs, does not exist",
                         number, table.name);
        FeedField field{"", static_cast<std::size_t>(found - layout.columns.begin())};
        append_json_string(found->name, field.label);
        field.label += ':';
        return field;
    };
    for (const std::int16_t number : layout.table->key)
        layout.key.push_back(TRY(field_of(root, number)));
    for (const std::int16_t number : selection.columns)
        layout.fields.push_back(TRY(field_of(root, number)));
    for (const ColumnDescriptor& column : leaf.columns)
        if (selection.columns.empty() && !column.dropped && column.generated != 'v')
            layout.fields.push_back(TRY(field_of(leaf, column.number)));
    if (!selection.filter) return {};
    for (const std::int16_t number : own_columns(selection.filter)) {
        TRY(field_of(root, number));
        // Otherwise the table's owner could make the feed's role run the checks of a domain.
        if (root.column(number).type.oid >= kFirstUserOid)
            return not_supported("a user-defined type in the WHERE expression of a changefeed");
    }
    BindEnvironment environment = session_.bind_environment();
    ParameterTypes parameters({}, false);
    const StoredTree filter =
        &root == &leaf ? selection.filter : renumbered(selection.filter, root, leaf);
    layout.conditions.push_back(
        TRY(Binder(environment, parameters).bind_stored(*filter, &leaf, layout.columns)));
    resolve_table_slots(layout.conditions[0], leaf);
    layout.filter.emplace(layout.conditions, *context_);
    return {};
}

/// Returns the beginning of the member "source", up to the fields that differ between events.
std::string FeedEncoder::source_of(const FeedTable& entry, const RelationDescriptor& table,
                                   const RelationDescriptor& leaf) const {
    const SchemaDescriptor* schema = catalog_->schema(table.schema);
    JsonWriter json;
    json.open('{').member("connector", "postgresql").member("name", feed_.topic_prefix);
    json.member("db", session_.database_name()).member("schema", schema ? schema->name : "");
    if (leaf.oid != entry.rows.table) json.member("partition", std::to_string(leaf.oid));
    return json.member("table", table.name).take();
}

Result<FeedEncoder::Row> FeedEncoder::render(const Layout& layout, const Chunk& rows,
                                             std::size_t row) {
    const ScopedPastTypes labels(use_, types_);
    Row rendered;
    if (!layout.key.empty()) rendered.key = TRY(feed_object(layout.key, rows, row));
    rendered.object = TRY(feed_object(layout.fields, rows, row));
    return rendered;
}

Result<std::optional<FeedEncoder::Row>> FeedEncoder::render(const Layout& layout,
                                                            const ChangeRow& values) {
    Chunk row{{}, 1};
    for (const ScanColumn& column : layout.columns)
        row.columns.push_back(
            Vector::constant(values[static_cast<std::size_t>(column.number) - 1]));
    if (layout.filter) TRY(layout.filter->filter(row));
    if (row.size == 0) return std::optional<Row>();
    return std::optional(TRY(render(layout, row, 0)));
}

Status FeedEncoder::emit(const FeedTable& table, std::string_view source, char operation,
                         const Row* before, const Row* after) {
    using Kind = FeedMessage::Kind;
    const auto object = [](const Row* row) { return row ? std::string_view(row->object) : "null"; };
    FeedMessage message;
    message.kind = after ? Kind::kRow : before ? Kind::kDeletion : Kind::kWholeTopic;
    message.topic = table.topic;
    if (before || after) message.key = (after ? after : before)->key;
    // An initial scan follows all changes at its timestamp.
    const Lsn lsn = xid_ ? commit_lsn(timestamp_) : end_lsn(timestamp_);
    if (xid_) ++sequence_;
    message.value = fmt::format(
        R"({{"before":{},"after":{},"source":{},"ts_ms":{},"snapshot":"{}","txId":{},"lsn":{},)"
        R"("sequence":"[\"{}\",\"{}\"]","timestamp":"{}"}},"op":"{}","ts_ms":{},"transaction":null}})",
        object(before), object(after), source, timestamp_.wall_micros() / 1000, !xid_,
        xid_ ? std::to_string(*xid_) : "null", lsn, lsn, sequence_, timestamp_.value, operation,
        system_clock().wall_micros() / 1000);
    return emit_(std::move(message));
}

Status FeedEncoder::encode(const StreamChange& change, const CatalogPtr& catalog) {
    using Kind = StreamChange::Kind;
    if (change.kind == Kind::kMessage) return {};
    if (change.kind == Kind::kTruncate) return encode_truncation(change.truncated, catalog);
    const Layout* layout = TRY(layout_of(change.table, catalog));
    if (!layout) return {};
    std::optional<Row> before, after;
    if (change.kind != Kind::kInsert) before = TRY(render(*layout, change.old_row));
    if (change.kind != Kind::kDelete) after = TRY(render(*layout, change.new_row));
    if (before && after && before->key == after->key)
        return emit(*layout->table, layout->source, 'u', &*before, &*after);
    if (before) TRY(emit(*layout->table, layout->source, 'd', &*before, nullptr));
    return after ? emit(*layout->table, layout->source, 'c', nullptr, &*after) : Status();
}

Status FeedEncoder::encode_truncation(std::span<const RelationPtr> tables,
                                      const CatalogPtr& catalog) {
    std::set<Oid> truncated;
    for (const RelationPtr& table : tables) truncated.insert(table->oid);
    for (const RelationPtr& table : tables) {
        const FeedTable* entry = feed_table_of(feed_, table, *catalog);
        // The event of the feed's table covers its partitions.
        if (entry && (entry->rows.table == table->oid ||
                      (!table->partition_key && !truncated.contains(entry->rows.table))))
            TRY(encode_removal(*entry, *table, catalog));
    }
    return {};
}

Status FeedEncoder::encode_removal(const FeedTable& entry, const RelationDescriptor& table,
                                   const CatalogPtr& catalog) {
    use_catalog(catalog);
    return emit(entry, source_of(entry, table, table), 't', nullptr, nullptr);
}

Status FeedEncoder::encode_scanned(const RelationPtr& leaf, const Chunk& rows,
                                   const CatalogPtr& catalog) {
    const Layout& layout = *TRY(layout_of(leaf, catalog));
    Chunk matching = rows;
    if (layout.filter) TRY(layout.filter->filter(matching));
    for (std::size_t row = 0; row < matching.size; ++row) {
        const Row after = TRY(render(layout, matching, row));
        TRY(emit(*layout.table, layout.source, 'r', nullptr, &after));
    }
    return {};
}

}  // namespace aerolith
