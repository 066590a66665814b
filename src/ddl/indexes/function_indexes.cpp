#include <set>

#include "ddl/access/authorize.h"
#include "ddl/indexes/index_build.h"

namespace aerolith {
namespace {

bool uses_any(const StoredTree& tree, const std::set<Oid>& objects) {
    return tree && std::ranges::any_of(tree->uses, [&](const ObjectUse& use) {
               return objects.contains(use.object);
           });
}

/// A string body has no recorded dependencies, so any occurrence of the name as a word counts as a call.
bool may_call(const FunctionDescriptor& caller, const FunctionDescriptor& callee) {
    const auto lower = [](unsigned char c) { return std::tolower(c); };
    const auto is_letter = [](unsigned char c) { return std::isalnum(c) || c == '_'; };
    const std::string& body = caller.body;
    for (auto from = body.begin(); from != body.end(); ++from) {
        const auto found = std::ranges::search(std::ranges::subrange(from, body.end()), callee.name,
                                               {}, lower, lower);
        if (found.empty()) break;
        from = found.begin();
        if ((from == body.begin() || !is_letter(from[-1])) &&
            (found.end() == body.end() || !is_letter(*found.end())))
            return true;
    }
    return false;
}

/// Returns the function, and all functions and operators that may call it.
std::set<Oid> callers_of(Oid function, const Catalog& catalog) {
    std::set<Oid> found{function};
    for (std::vector<Oid> pending{function}; !pending.empty();) {
        const std::set<Oid> callee{pending.back()};
        const RoutinePtr routine = catalog.routines().find(pending.back());
        const auto called_operator = catalog.operators().find(pending.back());
        pending.pop_back();
        for (const auto& [oid, other] : catalog.routines()) {
            if (other->is_self_contained()) continue;
            const FunctionDescriptor& caller = other->descriptor;
            const bool calls =
                (routine && may_call(caller, routine->descriptor)) ||
                (called_operator &&
                 caller.body.find(called_operator->descriptor.name) != std::string::npos) ||
                std::ranges::any_of(caller.trees(),
                                    [&](const StoredTree& tree) { return uses_any(tree, callee); });
            if (calls && found.insert(oid).second) pending.push_back(oid);
        }
        for (const auto& [oid, op] : catalog.operators())
            if (std::ranges::count(op->descriptor.needs(), *callee.begin()) > 0 &&
                found.insert(oid).second)
                pending.push_back(oid);
    }
    return found;
}

/// Returns the valid indexes that have entries and an expression or a predicate.
std::vector<std::pair<RelationPtr, const IndexDescriptor*>> candidates(const Catalog& catalog) {
    std::vector<std::pair<RelationPtr, const IndexDescriptor*>> found;
    for (const auto& [oid, table] : catalog.relations())
        for (const IndexDescriptor& index : table->indexes) {
            const bool has_trees =
                index.predicate || std::ranges::any_of(index.columns, [](const IndexColumn& key) {
                    return key.expression != nullptr;
                });
            if (has_trees && index.valid && !table->partition_key)
                found.emplace_back(table, &index);
        }
    return found;
}

}  // namespace

Status rebuild_indexes_that_call(Oid function, StatementContext& context) {
    const auto indexes = candidates(context.catalog());
    if (indexes.empty()) return {};
    const std::set<Oid> callers = callers_of(function, context.catalog());
    for (const auto& [table, index] : indexes) {
        const bool calls = uses_any(index->predicate, callers) ||
                           std::ranges::any_of(index->columns, [&](const IndexColumn& key) {
                               return uses_any(key.expression, callers);
                           });
        if (!calls) continue;
        // The build runs the new code as the table's owner.
        if (!acts_as_owner(table->owner, context))
            return error(SqlState::kInsufficientPrivilege,
                         "must be owner of index {} to change a function that it uses", index->name)
                .hint("Ask the owner of the table to drop the index or to change the function.");
        TRY(rebuild_index(table->oid, index->oid, context));
    }
    return {};
}

}  // namespace aerolith
