#include "features/bm25/index_options.h"

#include <charconv>

#include "catalog/foreign_tables.h"
#include "catalog/operator_classes/operator_class.h"
#include "catalog/text_search.h"
#include "ddl/access/authorize.h"
#include "ddl/statement_context.h"
#include "ddl/tables/storage_clauses.h"
#include "functions/text/text_functions.h"
#include "types/boolean/boolean.h"
#include "types/text/qualified_name.h"
#include "types/type_info.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

/// Returns the name in a form that does not depend on the search path.
Result<std::string> stored_configuration_name(std::string_view written, StatementContext& context) {
    const std::vector<std::string> name =
        TRY(split_name(written, NameKind::kInSchema, context.database_name()));
    if (name.size() > 1) TRY(require_schema_usage(name[0], context));
    const Catalog& catalog = context.catalog();
    const Oid oid =
        TRY(get_text_search_object(fts::kRegconfig, name, catalog, context.search_path()));
    const auto own = catalog.objects<ConfigurationDescriptor>().find(oid);
    if (!own) return name.back();
    std::string stored;
    quote_identifier(catalog.schema(own->schema)->name, stored);
    quote_identifier(own->name, stored += '.');
    return stored;
}

}  // namespace

Bm25Options Bm25Options::of(const IndexDescriptor& index) {
    const auto option = std::bind_front(foreign_option, std::cref(index.options));
    Bm25Options options{std::string(option("text_config", ""))};
    for (const auto& [name, number] : {std::pair("k1", &options.k1), {"b", &options.b}})
        std::from_chars(option(name, "").begin(), option(name, "").end(), *number);
    options.has_fts5_idf = option("idf", "") == "fts5";
    options.shares_statistics = parse_boolean_word(option("share_statistics", "off")) == true;
    return options;
}

Result<Oid> Bm25Options::configuration(const Catalog& catalog) const {
    const std::vector<std::string> name = TRY(split_name(text_config, NameKind::kInSchema, {}));
    return get_text_search_object(fts::kRegconfig, name, catalog, {&kPgCatalogSchema, 1});
}

std::vector<StorageParameter> bm25_parameters() {
    using enum StorageParameter::Kind;
    return {{"text_config", kOther, 0, 0, 0, true},
            {"k1", kReal, 0, 10, 0, true},
            {"b", kReal, 0, 1, 0, true},
            {"idf", kOther, 0, 0, 0, true},
            {"share_statistics", kBoolean, 0, 1, 0, true},
            {"compaction", kOther},
            {"compaction_schedule", kOther}};
}

Status accept_bm25_column(IndexColumn& column, const IndexDescriptor&, std::string_view name,
                          StatementContext&) {
    const TypeInfo& type = type_info(base_type(column.type).oid);
    const Oid string = type.is_array() ? base_type({type.element}).oid : type.oid;
    const std::string_view needed = type.is_array() ? "text_array_bm25_ops" : "text_bm25_ops";
    column.operator_class = name.empty() ? needed : name;
    const OperatorClass* found = find_extension_class(column, kBm25Method);
    if (!found) return no_such_class(name, kBm25Method);
    const bool is_text =
        string == type_oid::kText || string == type_oid::kVarchar || string == type_oid::kBpchar;
    if (!is_text && name.empty()) return no_default_class(column.type.oid, kBm25Method);
    if (!is_text || found->name != needed) return class_rejects_type(name, column.type.oid);
    if (takes_type(*found, type)) column.operator_class.clear();
    return {};
}

Status accept_bm25_options(IndexDescriptor& index, const IndexDescriptor* old,
                           StatementContext& context) {
    const Bm25Options options = Bm25Options::of(index);
    if (const auto idf = foreign_option(index.options, "idf", "lucene");
        idf != "lucene" && idf != "fts5")
        return invalid_enum_option("idf", idf, R"("lucene" and "fts5")");
    if (old) {
        if (options.text_config == Bm25Options::of(*old).text_config) return {};
        return not_supported("changing the text_config of a bm25 index")
            .hint("Create a new index, and drop this one.");
    }
    if (options.text_config.empty())
        return Error(SqlState::kInvalidParameterValue,
                     "text_config parameter is required for bm25 indexes")
            .hint("Add WITH (text_config = 'english'), or another name from pg_ts_config.");
    const std::string stored = TRY(stored_configuration_name(options.text_config, context));
    std::ranges::replace(index.options, "text_config=" + options.text_config,
                         "text_config=" + stored);
    return {};
}

Status check_bm25_configurations(const Catalog& before, const Catalog& after) {
    if (before.objects<ConfigurationDescriptor>().empty()) return {};
    for (const auto& [oid, table] : after.relations()) {
        for (const IndexDescriptor& index : table->indexes) {
            if (index.method != kBm25Method) continue;
            const Bm25Options options = Bm25Options::of(index);
            if (options.configuration(after).ok() || !options.configuration(before).ok()) continue;
            return error(SqlState::kDependentObjectsStillExist,
                         "cannot drop or rename text search configuration {} because index "
                         "\"{}\" depends on it",
                         options.text_config, index.name)
                .hint("Drop the index first.");
        }
    }
    return {};
}

}  // namespace aerolith
