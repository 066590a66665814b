#include "parser/build/tree_builder.h"

namespace aerolith::build {

const ast::Statement* TreeBuilder::text_search(Cursor c, bool creates) {
    using Change = ast::TextSearchStatement::Change;
    const int location = place(c.token());
    const ast::ObjectType type = object_type(c);
    ast::ObjectReference object;
    object.location = place(c.token());
    object.name = object_name(c.enter());
    if (!c.is_rule()) return alter_object(type, object, c, location);
    auto* statement = make<ast::TextSearchStatement>(location);
    statement->object_type = type;
    statement->object = object;
    if (c.is_rule(sql::RuleDefinition)) {
        statement->change = creates ? Change::kCreate : Change::kSetOptions;
        statement->options = definition(c.enter());
        return statement;
    }
    Cursor change = c.enter();
    statement->change = change.is(sql::K_ADD)     ? Change::kAddMapping
                        : change.is(sql::K_ALTER) ? Change::kAlterMapping
                                                  : Change::kDropMapping;
    change.skip();
    change.accept(sql::K_MAPPING);
    statement->if_exists = flag(change, sql::RuleIfExists);
    if (change.accept(sql::K_FOR)) statement->token_types = identifiers(change.enter());
    std::vector<ast::ObjectName> dictionaries;
    if (change.accept(sql::K_REPLACE)) {
        statement->change = Change::kReplaceDictionary;
        dictionaries.push_back(object_name(change.enter()));
        change.accept(sql::K_WITH);
        dictionaries.push_back(object_name(change.enter()));
    } else if (change.accept(sql::K_WITH)) {
        for (Cursor names = change.enter(); !names.done(); names.accept(sql::COMMA))
            dictionaries.push_back(object_name(names.enter()));
    }
    statement->dictionaries = list(dictionaries);
    return statement;
}

}  // namespace aerolith::build
