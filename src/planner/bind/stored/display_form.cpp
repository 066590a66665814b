#include "planner/bind/stored/display_form.h"

#include "planner/bind/context/bind_context.h"
#include "planner/bind/query/query.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {

Result<ExprPtr> bind_for_display(BindContext& context, const BoundTree& tree, const ast::Expr& root,
                                 const RelationDescriptor* table) {
    context.keep_written_form();
    return bind_root(context, tree, root, table,
                     table ? numbered_row(*table) : std::vector<ScanColumn>());
}

Result<std::shared_ptr<const QueryRecord>> bind_for_display(BindContext& context,
                                                            const BoundTree& tree,
                                                            const ast::Statement& root,
                                                            const RelationDescriptor* table) {
    if (root.kind == ast::StatementKind::kNotify) return std::shared_ptr<const QueryRecord>();
    context.keep_written_form();
    const Scope* outer =
        tree.kind == BoundTree::Kind::kRuleAction ? &old_and_new(context, tree, *table) : nullptr;
    if (const auto* select = root.try_as<ast::SelectStatement>()) {
        context.ctes.set_top_level_if_unset(select->with);
        return TRY(bind_select(context, *select, outer, true)).record;
    }
    TRY(record_change(context, root, outer));
    return context.recorder.last();
}

}  // namespace aerolith
