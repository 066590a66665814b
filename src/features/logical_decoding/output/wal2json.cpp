#include "features/logical_decoding/output/wal2json.h"

#include "ddl/statement_context.h"
#include "session/state/stored_text.h"
#include "types/json/json_tree.h"

namespace aerolith {

Wal2Json::Wal2Json(Wal2JsonOptions options, const OutputContext& context)
    : OutputPlugin(context), options_(std::move(options)), format_(context.session.format()) {}

bool Wal2Json::accepts(const ChangeOrigin& origin) const {
    return origin.name.empty() ||
           std::ranges::count(options_.filtered_origins, std::to_string(origin.id)) == 0;
}

std::string Wal2Json::json_string(std::string_view text) {
    std::string json;
    append_json_string(text, json);
    return json;
}

Result<Wal2Json::Column> Wal2Json::describe(const PluginColumn& source,
                                            const RelationDescriptor& relation) const {
    const ColumnDescriptor& descriptor = *source.descriptor;
    const bool is_format1 = options_.format_version == 1;
    Type type = descriptor.type;
    if (source.type->kind == 'd' && options_.domain_data_type && options_.types)
        if (const auto domain = context_.session.catalog().types().find(type.oid))
            type = domain->base;
    std::string type_name = is_format1 && !options_.typmod ? std::string(type_info(type.oid).name)
                                                           : shown_type(context_.session, type);
    // "character" alone would mean character(1).
    if (type_name == "character" || type_name == "character[]") type_name.replace(0, 9, "bpchar");
    // The quotes of a quoted identifier double as those of the JSON string.
    if (type_name.starts_with('"') && type_name.find('"', 1) == type_name.size() - 1)
        type_name = type_name.substr(1, type_name.size() - 2);

    Column column{source};
    column.name = json_string(descriptor.name);
    column.type_name = json_string(type_name);
    column.value_type = is_format1 ? type.oid : descriptor.type.oid;
    column.type_oid = std::to_string(column.value_type);
    column.number = std::to_string(descriptor.number);
    column.optional = descriptor.not_null ? "false" : "true";
    column.default_value = "null";
    if (!options_.defaults || !descriptor.default_value || descriptor.generated ||
        descriptor.identity)
        return column;
    auto shown = shown_expression(context_.session, descriptor.default_value, &relation);
    // A default can refer to objects that its transaction both created and dropped. Only errors of class 5, such as a
    // cancellation, are reported: any other would recur and block the slot.
    if (shown.ok() || sqlstate_code(shown.error().state()).starts_with('5'))
        column.default_value = json_string(TRY(std::move(shown)));
    return column;
}

Result<Wal2Json::Table> Wal2Json::describe(const RelationDescriptor& relation) const {
    const std::string schema = output_schema_name(relation, context_.session.catalog());
    const IndexDescriptor* key = relation.primary_key();
    Table table(relation);
    table.is_selected = options_.selects_table(schema, relation.name);
    table.schema = json_string(schema);
    table.name = json_string(relation.name);
    for (const PluginColumn& source : table.columns) {
        const Column& column = table.all.emplace_back(TRY(describe(source, relation)));
        if (column.is_identity) table.identity.push_back(column);
        if (key && key->unique &&
            std::ranges::count(key->columns, source.descriptor->number, &IndexColumn::number) > 0)
            table.primary_key.push_back(column);
    }
    return table;
}

Status Wal2Json::change(const StreamTransaction& transaction, const StreamChange& change) {
    if (options_.omitted_actions.contains(change.kind)) return {};
    if (change.kind == StreamChange::Kind::kMessage) {
        if (!options_.selects_message(change.prefix)) return {};
        const std::string_view content = change.content;
        return message(transaction, json_string(change.prefix),
                       json_string(content.substr(0, content.find('\0'))));
    }
    if (change.kind != StreamChange::Kind::kTruncate)
        return change_of(transaction, change.table, change);
    for (const RelationPtr& relation : change.truncated)
        TRY(change_of(transaction, relation, change));
    return {};
}

Status Wal2Json::change_of(const StreamTransaction& transaction, const RelationPtr& relation,
                           const StreamChange& change) {
    const Table& table = *TRY(tables_.get(relation, [&] { return describe(*relation); }));
    if (!table.is_selected) return {};
    const bool is_update = change.kind == StreamChange::Kind::kUpdate;
    if (table.has_identity || (!is_update && change.kind != StreamChange::Kind::kDelete))
        return table_change(transaction, table, change);
    std::string warning =
        options_.format_version == 1
            ? fmt::format("table {} without primary key or replica identity is nothing", table.name)
            : fmt::format("no tuple identifier for {} in table {}.{}",
                          is_update ? "UPDATE" : "DELETE", table.schema, table.name);
    context_.session.eval().notice(
        Error(SqlState::kWarning, std::move(warning)).severity(Severity::kWarning).diagnostic());
    return {};
}

void Wal2Json::append_value(const Column& column, const ChangeRow& row) {
    const Value& value = row[column.position];
    text_.clear();
    if (value.is_null()) {
        out_ += "null";
    } else if (column.value_type == type_oid::kBool) {
        out_ += value.as<bool>() ? "true" : "false";
    } else if (column.value_type == type_oid::kBytea) {
        column.type->print(value.datum(), FormatSettings(), text_);  // always hexadecimal
        append_json_string(std::string_view(text_).substr(2), out_);
    } else {
        column.type->print(value.datum(), format_, text_);
        if (options_.numbers_as_strings || !is_output_number(column.value_type))
            append_json_string(text_, out_);
        else
            out_ +=
                text_ == "NaN" || text_.ends_with("Infinity") ? std::string_view("null") : text_;
    }
}

Result<std::unique_ptr<OutputPlugin>> make_wal2json(const OutputOptions& options,
                                                    const OutputContext& context) {
    Wal2JsonOptions parsed = TRY(Wal2JsonOptions::parse(options));
    if (parsed.format_version == 1) return make_wal2json_format1(std::move(parsed), context);
    return make_wal2json_format2(std::move(parsed), context);
}

}  // namespace aerolith
