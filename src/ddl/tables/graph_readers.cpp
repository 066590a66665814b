#include "ddl/tables/graph_readers.h"

#include "catalog/property_graph.h"
#include "catalog/tree_owners.h"
#include "ddl/access/authorize.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/deparse/print_tree.h"
#include "types/type_info.h"

namespace aerolith {
namespace {

PrintOptions reader_print_options(StatementContext& context) {
    return {{context.catalog(), {}}, context.eval()};
}

Result<std::string> describe_graph_reader(const BoundTree& tree, const RelationDescriptor& table,
                                          StatementContext& context) {
    std::string text = TRY(print_tree(tree, &table, reader_print_options(context)));
    if (tree.kind != BoundTree::Kind::kQuery) return text;
    BindEnvironment environment = context.bind_environment(BindPurpose::kDescribe);
    const BoundStatement query = TRY(bind_stored_statement(tree, environment));
    for (const ResultField& field : query.fields)
        text += fmt::format(" {} {}", format_type(field.type), field.collation);
    return text;
}

}  // namespace

Status GraphReaders::lock(Oid schema, std::string_view name, StatementContext& context) {
    RelationPtr graph;
    for (Oid locked = kInvalidOid;;) {
        graph = context.catalog().find_relation(schema, name);
        if (!graph || !TRY(decode_property_graph(*graph))) return {};
        TRY(require_owner(*graph, context));
        if (std::exchange(locked, graph->oid) == graph->oid) break;
        TRY(context.lock_latest(locked, RelationLockMode::kAccessExclusive));
    }
    graph_ = name;
    for (const auto& entry : context.catalog().relations())
        for (const OwnedTree& owned : trees_of(*entry.second))
            if (depends_on(owned.tree, {graph->oid}))
                readers_.push_back(
                    {std::string(owned.name), [table = entry.second, tree = owned.tree](auto& now) {
                         return describe_graph_reader(*tree, *table, now);
                     }});
    for (const auto& entry : context.catalog().routines())
        if (std::ranges::any_of(entry.second->descriptor.statements, [&](const StoredTree& tree) {
                return depends_on(tree, {graph->oid});
            }))
            readers_.push_back({entry.second->descriptor.name, [routine = entry.second](auto& now) {
                                    return print_standard_body(routine->descriptor,
                                                               reader_print_options(now));
                                }});
    for (Reader& reader : readers_) reader.description = TRY(reader.describe(context));
    return {};
}

Status GraphReaders::check_unchanged(StatementContext& context) const {
    for (const Reader& reader : readers_) {
        const Result<std::string> description = reader.describe(context);
        if (description.ok() && *description == reader.description) continue;
        return error(SqlState::kDependentObjectsStillExist,
                     "cannot change property graph \"{}\" because \"{}\" depends on it", graph_,
                     reader.name)
            .detail(description.ok()
                        ? std::string("Its columns or their types would change.")
                        : fmt::format("It would fail: {}.", description.error().message()))
            .hint("Drop the dependent object first, and create it again afterwards.");
    }
    return {};
}

}  // namespace aerolith
