#include "parser/ast/drop.h"
#include "parser/ast/operator_class.h"
#include "parser/build/names.h"
#include "parser/build/objects.h"
#include "parser/build/routines.h"
#include "parser/build/statements.h"
#include "parser/build/types.h"

namespace aerolith::build {

namespace {

ast::FamilyItem family_item(BuildContext& b, Cursor c) {
    ast::FamilyItem item;
    item.is_function = c.is(sql::K_FUNCTION);
    c.skip();
    item.number = integer_next(b, c);
    if (c.is_rule(sql::RuleAnyOperator)) item.object.name = operator_name(b, c.enter());
    if (c.is_rule(sql::RuleOperandTypes)) {
        std::vector<const ast::TypeName*> types;
        for (Cursor list = c.enter(); !list.done(); list.skip())
            if (list.is_rule()) types.push_back(type_name(b, list.peek()));
        item.operand_types = b.list(types);
    }
    if (c.is_rule(sql::RuleFunctionReference)) item.object = function_reference(b, c.enter());
    if (c.accept(sql::K_FOR) && c.accept(sql::K_ORDER) && c.accept(sql::K_BY))
        item.sort_family = object_name(b, c.enter());
    return item;
}

/// Reads comma-separated items. `storage` receives the type of STORAGE, and is null if that item is not allowed.
ast::List<ast::FamilyItem> family_items(BuildContext& b, Cursor& c, const ast::TypeName** storage) {
    std::vector<ast::FamilyItem> items;
    do {
        Cursor item = c.enter();
        if (!item.accept(sql::K_STORAGE))
            items.push_back(family_item(b, item));
        else if (!storage)
            refuse(Error(SqlState::kSyntaxError,
                         "STORAGE cannot be specified in ALTER OPERATOR FAMILY"));
        else if (std::exchange(*storage, type_name(b, item.enter())))
            refuse(
                Error(SqlState::kInvalidObjectDefinition, "storage type specified more than once"));
    } while (c.accept(sql::COMMA));
    return b.list(items);
}

}  // namespace

const ast::Statement* create_operator_class(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateOperatorClassStatement>(b.verb_place(c));
    object_type(c);
    create->name.name = object_name(b, c.enter());
    create->is_default = c.accept(sql::K_DEFAULT);
    c = c.skipped(sql::K_FOR).skipped(sql::K_TYPE);
    create->type = type_name(b, c.enter());
    c.accept(sql::K_USING);
    create->name.method = ident(b, c);
    if (c.accept(sql::K_FAMILY)) create->family = object_name(b, c.enter());
    c.accept(sql::K_AS);
    create->items = family_items(b, c, &create->storage);
    return create;
}

const ast::Statement* create_operator_family(BuildContext& b, Cursor c) {
    auto* create = b.make<ast::CreateOperatorFamilyStatement>(b.verb_place(c));
    object_type(c);
    create->name = reference_with_method(b, c);
    return create;
}

const ast::Statement* alter_operator_class(BuildContext& b, Cursor c) {
    const int location = b.verb_place(c);
    const ast::ObjectType type = object_type(c);
    const ast::ObjectReference object = reference_with_method(b, c);
    if (!c.is(sql::K_ADD) && !c.is(sql::K_DROP)) return alter_object(b, type, object, c, location);
    if (type == ast::ObjectType::kOperatorClass) b.syntax_error(c.token());
    auto* alter = b.make<ast::AlterOperatorFamilyStatement>(location);
    alter->family = object;
    alter->drops = c.is(sql::K_DROP);
    c.skip();
    alter->items = family_items(b, c, nullptr);
    return alter;
}

}  // namespace aerolith::build
